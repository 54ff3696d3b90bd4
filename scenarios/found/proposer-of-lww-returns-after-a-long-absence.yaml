# A primary proposes the change to lww, accepts writes that reach no replica, and loses power. Its successor completes
# the change. The primary returns after `lww-absent-max`. Each member then dropped what the other had imported, so a
# key with two values lost both.
#
# Source: a review of the code.
#
# Shows: a member keeps the writes that only its log had, and the deletes of the successor hold.
#
# Must hold: both members have the last value and deadline of each key.

scenario: proposer of lww returns after a long absence
version: 1
source: a review of the code
shows: a member keeps the writes that only its log had, and the deletes of the successor hold
holds: both members have the last value and deadline of each key
seed: 1
run: 80s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft, lww-absent-max: 10s}
network:
  default: latency 10ms
timeline:
  - 200ms: expect n1 answers HSET {b}s f 1, EXPIRE {b}s 1000, HSET {b}l f 1, EXPIRE {b}l 500, HSET {b}p f 1, EXPIRE {b}p 500
  - 250ms: expect n1 answers HSET {b}n f 1, HSET {b}r f 1, EXPIRE {b}r 500, HSET {b}same f 1, EXPIRE {b}same 500
  - 290ms: expect n1 answers SET {b}k old, SET {b}e 1 EX 500, SET {b}d 1, SET {b}u 1, SET {b}gone 1
  - 400ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1525ms: cut n1 -> n2 for 2s
  - 1527ms: expect n1 answers EXPIRE {b}s 500 -> 1, EXPIRE {b}l 1000 -> 1, PERSIST {b}p -> 1, EXPIRE {b}n 500 -> 1
  - 1528ms: expect n1 answers SET {b}k new, PERSIST {b}e -> 1, DEL {b}d, SET {b}w 1
  - 1624ms: power off n1 restart after 50s
  - 6s: expect n2 answers DEL {b}gone -> 1, DEL {b}r -> 1, HSET {b}r g 1
  - 75s: expect n1 n2 answer GET {b}u -> 1, GET {b}w -> 1, GET {b}k -> new, TTL {b}e -> -1, GET {b}d -> nil, GET {b}gone -> nil
  - 75s: expect n1 n2 answer TTL {b}s -> 42?, TTL {b}l -> 92?, TTL {b}p -> -1, TTL {b}n -> 42?, TTL {b}same -> 42?, TTL {b}r -> -1
