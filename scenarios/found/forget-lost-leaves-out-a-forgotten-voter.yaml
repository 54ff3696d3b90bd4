# A node is cut off, and forgets one of the others before it notices that. Later another one dies,
# and an operator gives that one up as lost.
#
# Source: a directed search.
#
# Shows: FORGET-LOST also gives up the forgotten voter, which runs with a majority behind the cut.
#
# Must hold: the command must name every silent voter that still counts.

scenario: forget lost leaves out a forgotten voter
version: 1
source: a directed search
shows: FORGET-LOST also gives up the forgotten voter, which runs with a majority behind the cut
holds: the command must name every silent voter that still counts
seed: 1
run: 8s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 500ms, replication: cache, forget: 2s}
timeline:
  - 0s: partition n1 n2 | n3 n4 n5
  - 0s: forget n3 n4 on n1
  - 3s: kill n5
  - 5s: admin n1 CLUSTER FORGET-LOST n5 ACCEPT-LOSS
always:
  - at most one node serves writes of a slot
