# Each move of slots takes an epoch. While other shards moved slots one by one, the epoch of a candidate was old
# whenever its request arrived. Its shard stayed down until the plan had ended.
#
# Source: a review of the code.
#
# Shows: a candidate asks for an epoch ahead of the moves.
#
# Must hold: the shard is served within 3 s.

scenario: election while other shards move slots
version: 1
source: a review of the code
shows: a candidate asks for an epoch ahead of the moves
holds: the shard is served within 3 s
seed: 1
run: 6s
cluster:
  nodes: n1..n6
  shards: {a: n1 n6, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s}
network:
  n6 <-> n1..n5: latency 5ms
timeline:
  - 1s: rebalance slots 3300..6500 to n3 strategy immediate concurrent 1
  - 2s: kill n1 as crash
eventually:
  - within 3s of crash: slots of shard a served
