# The only shard switches to Raft. Its primary is cut off, and has lost its list of the other nodes.
#
# Source: orrery hunt --owners.
#
# Shows: it founds a log of its own, and serves beside its successor.
#
# Must hold: at most one node serves writes of a slot.

scenario: node without config switches alone
version: 1
source: orrery hunt --owners
shows: it founds a log of its own, and serves beside its successor
holds: at most one node serves writes of a slot
seed: 1
run: 4s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 0s: isolate n1
  - 1s: kill n1 losing config
  - 1s: restart any with coordination=raft
always:
  - at most one node serves writes of a slot
