# A drained primary leaves its replica behind. Another primary asks all shards for keys after a power cut.
#
# Source: a directed trial.
#
# Shows: no slot leaves that primary, because the empty shard never answers.
#
# Must hold: the move between the two other shards ends.

scenario: move beside an empty shard without a primary
version: 1
source: a directed trial
shows: no slot leaves that primary, because the empty shard never answers
holds: the move between the two other shards ends
seed: 22
run: 40s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  slots: {a: 0..31, b: 32..8191, c: 8192..16383}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
network:
  default: latency lognormal 15ms p99 45ms
timeline:
  - 2s: drain n1 strategy immediate
  - 2.4s: admin n1 CLUSTER REPLICATE n4
  - 2.4s: power off n3 restart after 400ms
  - 10s: rebalance slots 0..63 to n4 strategy immediate
finally:
  - rebalance is done
