# Members count different voters. A primary takes a slot of a shard behind a cut, and holds it back.
# Then it and its neighbour restart without their lists of members.
#
# Source: a trial on real nodes.
#
# Shows: the two no longer know of the members that differ, and the hold ends by its timer.
#
# Must hold: no hold ends while the node misses members that it has stored.

scenario: two nodes without config end a hold
version: 1
source: a trial on real nodes
shows: the two no longer know of the members that differ, and the hold ends by its timer
holds: no hold ends while the node misses members that it has stored
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  seeds: n1 n2
  settings: {node-timeout: 500ms}
timeline:
  - 1s: restart n4..n6 with voters=all
  - 2s: restart n3 with voters=all
  - 3s: partition n1 n2 | n3..n6
  - 5s: admin n1 CLUSTER SETSLOT 16383 NODE n1
  - 6s: kill n1 n2 losing config restart after 0s
always:
  - at most one node serves writes of a slot
