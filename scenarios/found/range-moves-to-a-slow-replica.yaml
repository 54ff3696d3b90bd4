# The replica of a target is healthy, but needs more than 10 s for the copy. Each attempt of the move failed, and the
# plan never ended.
#
# Source: a review of the code.
#
# Shows: the time for the replicas of a target grows with the copy.
#
# Must hold: the plan ends.

scenario: range moves to a slow replica
version: 1
source: a review of the code
shows: the time for the replicas of a target grows with the copy
holds: the plan ends
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4 n5}
  slots: {a: 0..5000, b: 5001..10000, c: 10001..16383}
  settings: {node-timeout: 2s, coordination: raft, active-replica: no, backlog-size: 16MiB}
network:
  n4 <-> n5: latency 1ms bandwidth 1Mbit
workload:
  - log: clients 3 rate 200/s keys unique only slots 0..9 mix set 1 value 8KiB from 1s until 2s
timeline:
  - 3s: rebalance slots 0..9 to n4
finally:
  - rebalance is done
