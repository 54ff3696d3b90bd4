# The replica of a cache's target misses a whole rollback, and is elected.
#
# Source: a sweep of the moments of faults.
#
# Shows: it still had a key that a client had deleted at the other shard, and the key returned.
#
# Must hold: a cache that takes over an open slot drops its keys of that slot.

scenario: cache replica misses rollback
version: 1
source: a sweep of the moments of faults
shows: a deleted key returns
holds: the successor drops its copies
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, replication: cache, coordination: epoch-vote}
timeline:
  - 500ms: expect n1 answers SET {06S}k old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 900ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 1000ms: isolate n4 for 3000ms
  - 2000ms: expect n1 answers CLUSTER SETSLOT 0 STABLE -> OK
  - 3000ms: expect n1 answers DEL {06S}k -> 1
  - 3990ms: kill n2
  - 7000ms: migrate slots 0 from n1 to n4
  - 11000ms: expect n4 answers GET {06S}k -> nil
always:
  - the data model explains every answer and the final data
