# A distant primary searches for moved keys while other shards move slots one by one. These answered only a question
# with exactly their own slot map, so the search never ended.
#
# Source: a review of the code.
#
# Shows: a shard answers a question with a slot map that it lately had.
#
# Must hold: a slot can leave the shard.

scenario: search while other shards move slots
version: 1
source: a review of the code
shows: a shard answers a question with a slot map that it lately had
holds: a slot can leave the shard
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
  - 3s: failover n6 takeover as x
  - 5s: expect n6 answers SET f 1
  - 6s: migrate slots 3168..3168 from n6 to n4
  - 12s: expect n4 answers GET f -> 1
eventually:
  - within 9s of x: slots of shard a served
