# A distant shard changes to lww while a fast plan runs. No voter confirmed the change with exactly the present slot
# map until the plan ended.
#
# Source: a review of the code.
#
# Shows: a recent slot map confirms the announcement of lww.
#
# Must hold: the shard runs lww while the plan runs.

scenario: change to lww beside a fast plan
version: 1
source: a review of the code
shows: a recent slot map confirms the announcement of lww
holds: the shard runs lww while the plan runs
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
  - 2s: admin n4 n6 n7 CONFIG SET active-replica yes
finally:
  - replication of shard d is lww
