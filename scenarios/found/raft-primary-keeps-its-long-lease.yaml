# A primary with a lease of 10 s is cut off. The other nodes then get a node timeout of 1 s, and
# restart.
#
# Source: a trial of changed settings.
#
# Shows: only the primary of a shard may shorten its leases.
#
# Must hold: its successor waits for the long lease.

scenario: raft primary keeps its long lease
version: 1
source: a trial of changed settings
shows: one shard keeps long leases
holds: one node serves a slot
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 1s: admin n1..n6 CONFIG SET node-timeout 10s
  - 5s: isolate n1
  - 5s: admin n2..n6 CONFIG SET node-timeout 1s
  - 7s: restart n2 n3 n5 n6 with node-timeout=1s
always:
  - at most one node serves writes of a slot
eventually:
  - within 5s of 20s: all slots served
