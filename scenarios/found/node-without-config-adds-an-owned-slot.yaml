# An lww primary restarts behind a cut without its list of the other nodes, and is told to take a slot.
#
# Source: orrery hunt --owners.
#
# Shows: it takes the slot for a free one, and serves it beside its owner.
#
# Must hold: at most one node serves writes of a slot.

scenario: node without config adds an owned slot
version: 1
source: orrery hunt --owners
shows: it takes the slot for a free one, and serves it beside its owner
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1 n2
  settings: {node-timeout: 500ms, replication: lww}
timeline:
  - 0s: isolate n2
  - 0s: kill n1 losing config restart after 0s
  - 1s: admin n1 CLUSTER SETSLOT 10923 NODE n1
always:
  - at most one node serves writes of a slot
