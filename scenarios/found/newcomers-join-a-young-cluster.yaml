# A partition begins just after a cluster has formed, and three nodes join its minority.
#
# Source: the mutation of a scenario.
#
# Shows: the minority still took the other founders for new voters, and outvoted them.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomers join a young cluster
version: 1
source: the mutation of a scenario
shows: the minority still took the other founders for new voters, and outvoted them
holds: at most one node serves writes of a slot
seed: 24
run: 10s
cluster:
  nodes: n1..n5
  shards: 1 x 1 primary + 4 replicas
  settings: {voters: all, node-timeout: 1000ms, coordination: epoch-vote}
timeline:
  - 0s: partition n1..n3 | n4 n5 n6 n7 n8
  - 0s: join n6
  - 0s: join n7
  - 0s: join n8
always:
  - at most one node serves writes of a slot
