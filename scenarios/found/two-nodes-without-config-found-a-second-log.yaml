# The two seeds of a Raft cluster restart without their logs and their lists of members, out of
# reach of the other three nodes.
#
# Source: a trial on real nodes.
#
# Shows: they find each other, take themselves for the whole cluster, and found a second log.
#
# Must hold: a node founds no log while it misses members that it has stored.

scenario: two nodes without config found a second log
version: 1
source: a trial on real nodes
shows: they find each other, take themselves for the whole cluster, and found a second log
holds: a node founds no log while it misses members that it has stored
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1..n5}
  seeds: n1 n2
  settings: {node-timeout: 500ms, coordination: raft}
timeline:
  - 2s: partition n1 n2 | n3..n5 for 5s
  - 2s: kill n1 n2 losing config
  - 2.1s: kill n1 n2 losing raft restart after 2s
  - 11s: expect exactly one primary of shard a
always:
  - at most one node serves writes of a slot
