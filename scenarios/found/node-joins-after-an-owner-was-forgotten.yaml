# n3 is cut off, and its lease still stands. An operator forgets it, gives one of its slots to n2, and
# adds a node.
#
# Source: a directed search.
#
# Shows: the number of voters is as before, so n2 stops waiting for that lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: node joins after an owner was forgotten
version: 1
source: a directed search
shows: the number of voters is as before, so n2 stops waiting for that lease
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n4
  spares: n5
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     cut n3 <-> n1 n5
  - 2s:     isolate n3
  - 2050ms: forget n3 on n1
  - 2200ms: admin n2 CLUSTER SETSLOT 9880 NODE n2
  - 2300ms: join n5
always:
  - at most one node serves writes of a slot
