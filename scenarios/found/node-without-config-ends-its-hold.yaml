# n2 takes a slot of a cut-off lww shard, and waits for that shard. It restarts without its list of the
# other nodes.
#
# Source: orrery hunt --owners.
#
# Shows: it seems to be alone, and so stops waiting.
#
# Must hold: at most one node serves writes of a slot.

scenario: node without config ends its hold
version: 1
source: orrery hunt --owners
shows: it seems to be alone, and so stops waiting
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms, replication: lww}
timeline:
  - 0s:   isolate n1
  - 1s:   admin n2 CLUSTER SETSLOT 4 NODE n2
  - 1.2s: kill n2 losing config restart after 0s
always:
  - at most one node serves writes of a slot
