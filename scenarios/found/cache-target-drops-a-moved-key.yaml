# A cache's target fails over with a key that no client has used there.
#
# Source: a sweep of the moments of faults.
#
# Shows: the model expected the key back at the source after the rollback.
#
# Must hold: a cache may lose a key that has moved to a shard which fails over.

scenario: cache target drops a moved key
version: 1
source: a sweep of the moments of faults
shows: the model reports a lost key
holds: the loss is explained
seed: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 500ms, replication: cache}
timeline:
  - 100ms: expect n1 answers SET {06S}k old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 900ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 1500ms: kill n2
  - 3500ms: admin n1 CLUSTER SETSLOT 0 STABLE
  - 5s: expect n1 answers GET {06S}k -> nil
always:
  - the data model explains every answer and the final data
