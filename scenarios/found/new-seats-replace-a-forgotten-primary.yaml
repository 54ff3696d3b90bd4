# n2 is cut off, and its lease from n3 still stands. Two spares get their first slots, and an operator
# forgets n2.
#
# Source: orrery hunt --owners.
#
# Shows: the new voters and n1 elect its replica during that lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: new seats replace a forgotten primary
version: 1
source: orrery hunt --owners
shows: the new voters and n1 elect its replica during that lease
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  spares: n5 n6
  settings: {node-timeout: 2s}
timeline:
  - 0s:     join n5 n6
  - 1s:     cut n2 <-> n1 n4
  - 6s:     isolate n2
  - 6s:     admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE n5
  - 6100ms: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 1 1 NODE n6
  - 6300ms: forget n2 on n1
always:
  - at most one node serves writes of a slot
