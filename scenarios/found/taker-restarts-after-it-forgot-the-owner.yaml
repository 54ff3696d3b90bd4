# n2 is cut off, and its lease from n3 still stands. An operator forgets it, and gives one of its slots
# to n1. Then n1 restarts.
#
# Source: a directed search.
#
# Shows: the new process does not know how recent the FORGET is, and serves the slot beside n2.
#
# Must hold: at most one node serves writes of a slot.

scenario: taker restarts after it forgot the owner
version: 1
source: a directed search
shows: the new process does not know how recent the FORGET is, and serves the slot beside n2
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     cut n2 <-> n1
  - 1950ms: cut n2 <-> n3
  - 2s:     forget n2 on n1
  - 2010ms: admin n1 CLUSTER SETSLOT 6000 NODE n1
  - 2200ms: kill n1 restart after 0s
always:
  - at most one node serves writes of a slot
