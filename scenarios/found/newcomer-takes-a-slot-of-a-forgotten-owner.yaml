# n2 is cut off, and its lease from n3 still stands. An operator forgets it, adds n4, and gives it one
# of the slots of n2.
#
# Source: a directed search.
#
# Shows: n4 has never known n2 as a voter, and serves the slot beside it.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomer takes a slot of a forgotten owner
version: 1
source: a directed search
shows: n4 has never known n2 as a voter, and serves the slot beside it
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 1s}
timeline:
  - 0s:     cut n2 <-> n1 n4
  - 2s:     cut n2 <-> n3
  - 2050ms: forget n2 on n1
  - 2100ms: join n4
  - 2200ms: admin n4 CLUSTER SETSLOT 6000 NODE n4
always:
  - at most one node serves writes of a slot
