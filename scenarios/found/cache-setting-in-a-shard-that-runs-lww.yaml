# A primary is set to cache and dies, while its mate goes on with lww behind a cut.
#
# Source: a directed trial.
#
# Shows: the other caches take the slots, and the writes of the mate vanish unlisted.
#
# Must hold: the shard keeps its slots and keys.

scenario: cache setting in a shard that runs lww
version: 1
source: a directed trial
shows: the other caches take the slots, and the writes of the mate vanish unlisted
holds: the shard keeps its slots and keys
seed: 1..50
run: 30s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 1s, appendfsync: always}
timeline:
  - 2s: restart n2 n3 n4 n5 n6 with replication=cache
  - 4s: isolate n4 for 12s
  - 4200ms: restart n4 with replication=lww
  - 4500ms: restart n1 with replication=cache
  - 6s: kill n1
  - 9s: expect n4 answers INFO lww -> *lww_active:1*, SET b one -> OK
  - 18s: start n1
  - 29s: expect n4 answers GET b -> one
