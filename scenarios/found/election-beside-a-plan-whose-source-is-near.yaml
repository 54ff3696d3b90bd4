# A candidate is near the source of a fast plan, and far from the other voters. The source voted, and took a higher
# epoch for its next move, which reached the others before the request. The shard stayed down until the plan ended.
#
# Source: a review of the code.
#
# Shows: a source begins no move just after it has voted.
#
# Must hold: the shard is served while the plan runs.

scenario: election beside a plan whose source is near
version: 1
source: a review of the code
shows: a source begins no move just after it has voted
holds: the shard is served while the plan runs
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n6, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s}
network:
  n6 <-> n3..n5: latency 30ms
timeline:
  - 1s: rebalance slots 3300..6500 to n3 strategy immediate concurrent 1
  - 2s: kill n1 as crash
eventually:
  - within 9s of crash: slots of shard a served
