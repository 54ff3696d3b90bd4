# Other shards move slots one by one. While the voters asked a distant primary to yield, the moves took further
# epochs, so each request of its replica became too old.
#
# Source: a review of the code.
#
# Shows: a request that came in time is granted when the primary has yielded.
#
# Must hold: the replica takes over.

scenario: planned failover while other shards move slots
version: 1
source: a review of the code
shows: a request that came in time is granted when the primary has yielded
holds: the replica takes over
seed: 1
run: 14s
cluster:
  nodes: n1..n7
  spares: n8
  shards: {a: n1 n6 n7, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s}
network:
  n1 n6 n7 n8 <-> n2..n5: latency 100ms
timeline:
  - 1s: rebalance slots 3300..6500 to n3 strategy immediate concurrent 1
  - 3s: failover n6 as x
eventually:
  - within 9s of x: n6 serves writes
