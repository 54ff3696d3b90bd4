# The replica of a cache's source misses a MIGRATE, and is elected.
#
# Source: a sweep of the moments of faults.
#
# Shows: it still had a key that a client had deleted at the other shard, and the key returned.
#
# Must hold: a cache that takes over an open slot drops its keys of that slot.

scenario: cache replica misses migrate
version: 1
source: a sweep of the moments of faults
shows: a deleted key returns
holds: the successor drops its copies
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, replication: cache, coordination: epoch-vote}
timeline:
  - 500ms: expect n1 answers SET {06S}k old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1000ms: cut n1 <-> n4
  - 2000ms: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 2200ms: expect n2 answers ASKING, DEL {06S}k -> 1
  - 2990ms: kill n1
  - 5000ms: expect n4 answers GET {06S}k -> ASK
  - 6000ms: migrate slots 0 from n4 to n2
  - 11000ms: expect n2 answers GET {06S}k -> nil
always:
  - the data model explains every answer and the final data
