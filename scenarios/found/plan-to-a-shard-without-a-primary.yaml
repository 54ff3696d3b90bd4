# The empty target of a plan loses its primary to another shard, and keeps its replica.
#
# Source: orrery hunt.
#
# Shows: the plan retried for ten minutes, and no other plan could start.
#
# Must hold: the plan fails within seconds, and a new one works after a forced failover.

scenario: plan to a shard without a primary
version: 1
source: orrery hunt
shows: the plan retried for ten minutes, and no other plan could start
holds: the plan fails within seconds, and a new one works after a forced failover
seed: 1..3
run: 24s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3 n4, d: n5}
  slots: {a: 0..4095, b: 4096..8191, d: 8192..16383}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - app: clients 1 rate 10/s keys unique only slots 0..63
timeline:
  - 1s: cut n1 <-> n3 for 2s
  - 1s: rebalance slots 0..15 to n3 strategy immediate
  - 2s: admin n3 CLUSTER REPLICATE n2
  - 18s: expect moves of slots are done
  - 19s: admin n4 CLUSTER FAILOVER FORCE
  - 21s: rebalance slots 0..15 to n4 strategy immediate
finally:
  - rebalance is done
  - no acknowledged write is lost
