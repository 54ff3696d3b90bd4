# Only n2 still has the long node timeout. It is cut off and forgotten, and n1 gets one of its slots.
#
# Source: orrery hunt --owners.
#
# Shows: n1 waits only for a lease of the new length.
#
# Must hold: at most one node serves writes of a slot.

scenario: forgotten owner has the longest lease
version: 1
source: orrery hunt --owners
shows: n1 waits only for a lease of the new length
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     cut n2 <-> n1
  - 0s:     restart n1 n3 with node-timeout=200ms
  - 2s:     isolate n2
  - 2s:     forget n2 on n1
  - 2200ms: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 9s:     expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
