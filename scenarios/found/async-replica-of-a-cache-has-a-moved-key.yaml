# A cache moves a key and loses power. Its `async` replica copies the key again and takes over. The replica took its
# keys for lasting data, and moved the deleted key again.
#
# Source: a review of the code.
#
# Shows: a replica has the kind of data of its primary.
#
# Must hold: the deleted key stays away.

scenario: async replica of a cache has a moved key
version: 1
source: a review of the code
shows: a replica has the kind of data of its primary
holds: the deleted key stays away
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, replication: cache, n4: {replication: async}}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 1500ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1550ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1600ms: kill n4
  - 4800ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 4900ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 4950ms: power off n1
  - 4960ms: cut n1 <-> n2 n3 for 4s
  - 5000ms: start n4
  - 5100ms: start n1
  - 5800ms: kill n1
  - 9s: start n1 with replication=async
  - 11s: migrate slots 0 from primary of shard a to n2
  - 15s: expect n2 answers GET {06S}k -> nil
