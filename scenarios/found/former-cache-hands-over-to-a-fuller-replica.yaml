# A cache moves a key, loses power, and returns with `async`. It hands over to its replica, which still has the key.
# The replica took its keys for lasting data, and moved the deleted key again.
#
# Source: a review of the code.
#
# Shows: a replica has the data of a cache until it follows a primary that is none.
#
# Must hold: the deleted key stays away.

scenario: former cache hands over to a fuller replica
version: 1
source: a review of the code
shows: a replica has the data of a cache until it follows a primary that is none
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
  - 1650ms: expect n1 answers SET {06S}x v -> ASK, SET b v
  - 1700ms: kill n4
  - 1800ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 1900ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 1950ms: power off n1
  - 2000ms: start n4 with replication=async
  - 2100ms: start n1 with replication=async
  - 9s: migrate slots 0 from primary of shard a to n2
  - 15s: expect n2 answers GET {06S}k -> nil
