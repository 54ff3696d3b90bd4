# A cache moves a key, loses power, and returns with `async` and the key. Its replica copied the key before the
# primary had dropped it, took over, and moved the deleted key again.
#
# Source: a review of the code.
#
# Shows: a former cache drops the keys of an open slot before it feeds a replica.
#
# Must hold: the deleted key stays away.

scenario: former cache dies before it serves
version: 1
source: a review of the code
shows: a former cache drops the keys of an open slot before it feeds a replica
holds: the deleted key stays away
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1700ms: kill n4
  - 1800ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 1900ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 1950ms: power off n1
  - 1960ms: cut n1 <-> n2 n3 for 5s
  - 2000ms: start n4 with replication=async
  - 2100ms: start n1 with replication=async
  - 2800ms: kill n1
  - 7s: start n1 with replication=async
  - 11s: migrate slots 0 from primary of shard a to n2
  - 15s: expect n2 answers GET {06S}k -> nil
