# A node loses its disk while its neighbours move slots one by one. It waited until each distant seed reported exactly
# its own slot map, which never happened.
#
# Source: a review of the code.
#
# Shows: a slot map that the node lately had counts as the same.
#
# Must hold: the shard is served.

scenario: wiped node while other shards move slots
version: 1
source: a review of the code
shows: a slot map that the node lately had counts as the same
holds: the shard is served
seed: 1
run: 14s
cluster:
  nodes: n1..n7
  spares: n8
  shards: {a: n1 n6 n7, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s}
network:
  n1 n6 n7 n8 <-> n2..n5: latency 20ms
timeline:
  - 1s: rebalance slots 3300..6500 to n3 strategy immediate concurrent 1
  - 3s: kill n4 losing disk restart after 300ms as x
eventually:
  - within 9s of x: slots of shard d served
