# The only member of a plan's target becomes a replica of another shard.
#
# Source: a hunt with stale disks.
#
# Shows: the source retries for about ten minutes.
#
# Must hold: the plan fails within seconds.

scenario: target of a plan dissolves
version: 1
source: a hunt with stale disks
shows: the source retries for about ten minutes
holds: the plan fails within seconds
seed: 1
run: 26s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3, d: n4}
  slots: {a: 0..5000, b: 5001..9999, c: 10000..16383}
  settings: {node-timeout: 1s}
timeline:
  - 3s: cut n1 <-> n4 for 4s
  - 3s: rebalance slots 2..5 to n4 strategy immediate
  - 5s: admin n4 CLUSTER REPLICATE n2
  - 25s: expect n1 answers CLUSTER REBALANCE STATUS -> *state failed*
