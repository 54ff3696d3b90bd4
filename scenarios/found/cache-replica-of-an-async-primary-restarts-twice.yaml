# A replica that is set to `cache` follows an `async` primary. After a power cut it starts twice, the second time with
# `async`, and is forced to take over. It must not drop the keys of an open slot as those of a cache.
#
# Source: a review of the code.
#
# Shows: a start as a cache does not change the kind of the data of a replica.
#
# Must hold: the key stays.

scenario: cache replica of an async primary restarts twice
version: 1
source: a review of the code
shows: a start as a cache does not change the kind of the data of a replica
holds: the key stays
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, n4: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 3s: power off n1 n4
  - 4s: start n4
  - 6s: restart n4 with replication=async
  - 8s: admin n4 CLUSTER FAILOVER FORCE
  - 10s: migrate slots 0 from n4 to n2
  - 13s: expect n2 answers GET {06S}k -> old
