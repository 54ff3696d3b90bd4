# A replica of a cache restarts with `async`, which another replica has already. It must still take its keys for those
# of a cache, because its primary is one.
#
# Source: a review of the code.
#
# Shows: only the primary decides the kind of data of a replica.
#
# Must hold: the deleted key stays away.

scenario: former cache beside an async replica
version: 1
source: a review of the code
shows: only the primary decides the kind of data of a replica
holds: the deleted key stays away
seed: 1
run: 16s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: cache, n5: {replication: async}}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1600ms: kill n4 n5
  - 4800ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 4900ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 4950ms: power off n1
  - 4960ms: cut n1 <-> n2 n3 for 4s
  - 5000ms: start n4 with replication=async
  - 5100ms: start n1
  - 5800ms: kill n1
  - 9s: start n1 with replication=async
  - 11s: migrate slots 0 from primary of shard a to n2
  - 15s: expect n2 answers GET {06S}k -> nil
