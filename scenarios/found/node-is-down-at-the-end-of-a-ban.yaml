# Under `raft` a node is down while a ban ends and the banned node returns. It started with its tombstone, and stopped
# that node for the rest of the stored ban.
#
# Source: a review of the code.
#
# Shows: the log ends a ban of a member that it lists.
#
# Must hold: the returned node serves.

scenario: node is down at the end of a ban
version: 1
source: a review of the code
shows: the log ends a ban of a member that it lists
holds: the returned node serves
seed: 1
run: 45s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  spares: n4 n5
  settings: {node-timeout: 1s, coordination: raft, forget: 20s}
network:
  default: latency lognormal 2ms p99 20ms
timeline:
  - 1s: join n4 n5
  - 3s: power off n4
  - 6s: forget n4 on n1
  - 9s: kill n5
  - 28s: start n4
  - 30s: rebalance slots 0 to n4
  - 32s: expect n4 answers SET {06S}k 1
  - 35s: start n5
  - 44s: expect n4 answers GET {06S}k -> 1
