# A client deletes a key while its owner searches for moved keys. Primary and replica lose power, and the replica
# takes over. It had the delete, but not the table that tells of it, so the moved value came back.
#
# Source: a review of the code.
#
# Shows: a replica syncs the table of a search.
#
# Must hold: the key is nil or new, and never has the moved value.

scenario: replica loses the deletes of a search
version: 1
source: a review of the code
shows: a replica syncs the table of a search
holds: the key is nil or new, and never has the moved value
seed: 1
run: 45s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 2s, appendfsync: everysec, coordination: epoch-vote}
network:
  default: latency 10ms
disk:
  default: sync 3ms
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1000ms: expect n3 answers SET {c}k 1
  - 1200ms: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1600ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 2000ms: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 3000ms: kill n1 restart after 10s
  - 4000ms: kill n2 restart after 28s
  - 8000ms: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 17000ms: expect n3 answers SET {f}k new -> OK
  - 19000ms: expect n3 answers DEL {f}k -> 1
  - 19500ms: power off n3 restart after 15s
  - 19500ms: power off n4 losing unsynced restart after 1s
  - 26s: failover n4 takeover
  - 43000ms: expect n4 answers GET {f}k -> n??
