# Two of five primaries are forgotten, and run on. One of the other three restarts on their side of
# a cut, and admits them after their ban. The remaining two adopt their slots.
#
# Source: a directed search.
#
# Shows: the restarted node takes the two for old voters that it had not heard of.
#
# Must hold: seats that a node learns of after its restart are new.

scenario: restarted voter counts returning shards
version: 1
source: a directed search
shows: the restarted node takes the two for old voters that it had not heard of
holds: seats that a node learns of after its restart are new
seed: 1
run: 6s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, forget: 0s}
timeline:
  - 0s: partition n1 n5 | n3
  - 1s: forget n1 n5 on n3
  - 2s: restart n2
  - 2s: partition n1 n2 n5 | n3 n4
  - 3s: adopt orphaned slots on n3
always:
  - at most one node serves writes of a slot
