# A distant shard is restored from a backup while a fast plan runs. It waited for each member to report exactly its
# own slot map, which none did until the plan ended.
#
# Source: a review of the code.
#
# Shows: a restored node accepts a slot map that it has lately had.
#
# Must hold: the shard is served while the plan runs.

scenario: restored shard beside a fast plan
version: 1
source: a review of the code
shows: a restored node accepts a slot map that it has lately had
holds: the shard is served while the plan runs
seed: 1
run: 9s
cluster:
  nodes: n1..n7
  shards: {a: n1, b: n2, c: n3, d: n4 n6 n7, e: n5}
  settings: {node-timeout: 1s}
network:
  n4 n6 n7 <-> n2 n3 n5: latency 30ms
  n6 n7 <-> n4: latency 30ms
timeline:
  - 1s: rebalance slots 0..3200 to n2 strategy immediate concurrent 1
  - 1500ms: kill n4 n6 n7 taking a backup restart after 10ms
  - 2500ms: kill n4 n6 n7 restoring the backup restart after 10ms
finally:
  - slots of shard d served
