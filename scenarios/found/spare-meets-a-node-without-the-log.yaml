# A spare without `coordination: raft` joins through a node that has no log yet.
#
# Source: orrery hunt.
#
# Shows: only the first member that a node meets asked whether it can run Raft. The spare stayed
# outside of the log, and never got the data.
#
# Must hold: every member with the log tells such a node to follow it.

scenario: spare meets a node without the log
version: 1
source: orrery hunt
shows: a member that never joins the Raft log
holds: every member with the log demands Raft
seed: 1
run: 20s

cluster:
  nodes: n1 n2 n4
  shards: {a: n1 n2}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    coordination: raft
    process-evidence: no
    slow-return: 3s
    voters: all
    n4: {coordination: epoch-vote}
  spares: n4

workload:
  - latecomer: clients 1 rate 10/s keys unique until 10s

timeline:
  - 0s: kill n1
  - 0s: admin n2 CLUSTER RESET
  - 0s: join n4 as replica of shard a

settle:
  at: 2s

finally:
  - replicas converge
