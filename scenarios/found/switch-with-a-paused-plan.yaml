# The cluster switches to `raft` while a plan is paused.
#
# Source: a trial with real nodes.
#
# Shows: the switch waits for the end of the plan.
#
# Must hold: the cluster switches, and the plan stays paused until an operator resumes it.

scenario: switch with a paused plan
version: 1
source: a trial with real nodes
shows: a paused plan holds up the switch to raft
holds: the cluster switches, and the plan can be resumed
seed: 1..10
run: 11s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - w: clients 2 rate 50/s keys unique mix set 1 until 10s
timeline:
  - 1s: rebalance slots 12000..12500 to n1 strategy gradual keys 20000/s
  - 1.3s: rebalance pause
  - 2s: restart n1..n3 with coordination=raft
  - 7s: expect n1 n2 n3 answer CLUSTER INFO -> *cluster_raft_leader:0000*, CLUSTER REBALANCE STATUS -> *paused*
  - 8s: rebalance resume
finally:
  - rebalance is done
  - no acknowledged write is lost
