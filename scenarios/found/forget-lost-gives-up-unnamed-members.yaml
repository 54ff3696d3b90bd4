# A primary loses its list of members behind a cut, and its replica takes over. Then a third node
# dies, and an operator gives that one up at the old primary.
#
# Source: a directed search.
#
# Shows: the node gives up all members that it misses, and serves beside its successor.
#
# Must hold: the command must name all missing members.

scenario: forget lost gives up unnamed members
version: 1
source: a directed search
shows: the node gives up all members that it misses, and serves beside its successor
holds: the command must name all missing members
seed: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 1s: isolate n1
  - 1s: kill n1 losing config restart after 0s
  - 3s: power off n4
  - 3s: admin n1 CLUSTER FORGET-LOST n4 ACCEPT-LOSS
always:
  - at most one node serves writes of a slot
