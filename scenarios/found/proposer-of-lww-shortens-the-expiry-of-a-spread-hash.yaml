# A primary proposes the change to lww, shortens the expiry of a hash with `hash-slot-by: field`, and loses power
# before a replica has that write. When it returned, the longer expiry of its successor won.
#
# Source: a review of the code.
#
# Shows: the deadline of the longer log wins.
#
# Must hold: both members have the shorter deadline.

scenario: proposer of lww shortens the expiry of a spread hash
version: 1
source: a review of the code
shows: the deadline of the longer log wins
holds: both members have the shorter deadline
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft, lww-absent-max: 4s, hash-slot-by: field}
network:
  default: latency 10ms
timeline:
  - 290ms: expect n1 answers HSET {b}s {b}f 1, EXPIRE {b}s 1000, HSET {b}n {b}f 1, HSET {b}p {b}f 1, EXPIRE {b}p 1000
  - 400ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1525ms: cut n1 -> n2 for 2s
  - 1528ms: expect n1 answers EXPIRE {b}s 500 -> 1
  - 1529ms: expect n1 answers EXPIRE {b}n 500 -> 1
  - 1530ms: expect n1 answers PERSIST {b}p -> 1
  - 1624ms: power off n1 restart after 15s
  - 28s: expect n1 n2 answer TTL {b}s -> 47?, TTL {b}n -> 47?, TTL {b}p -> -1
