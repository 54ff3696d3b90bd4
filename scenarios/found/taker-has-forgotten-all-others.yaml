# n2 is cut off, and its lease from n3 still stands. An operator forgets both, and gives n1 a slot of
# n2.
#
# Source: orrery hunt --owners.
#
# Shows: n1 is alone now, and so serves the slot without a wait.
#
# Must hold: at most one node serves writes of a slot.

scenario: taker has forgotten all others
version: 1
source: orrery hunt --owners
shows: n1 is alone now, and so serves the slot without a wait
holds: at most one node serves writes of a slot
seed: 1
run: 7s
cluster:
  nodes: n1..n3
  shards: {a: n1 n3, b: n2}
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     cut n2 <-> n1
  - 2s:     isolate n2
  - 2s:     forget n2 on n1
  - 2100ms: forget n3 on n1
  - 2200ms: admin n1 CLUSTER SETSLOT 15495 NODE n1
  - 6s:     expect n1 answers SET a x -> OK
always:
  - at most one node serves writes of a slot
