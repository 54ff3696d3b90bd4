# A primary and a replica fail for good during the change to lww.
#
# Source: a directed trial.
#
# Shows: The successor waits for the agreement of the dead replica.
#
# Must hold: The successor completes the change and serves when that replica is forgotten.
#
# With `coordination: raft` the result differs: the log binds the replica, so the successor does not
# wait for it.

scenario: successor begins lww when a replica is forgotten
version: 1
source: a directed trial
shows: a successor waits for a dead replica
holds: it serves when the replica is forgotten
run: 9s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2 n3, b: n4..n7}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all}

network:
  default: latency 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1075ms: power off n3
  - 1145ms: power off n1
  - 3500ms: expect replication of shard a is async
  - 4s: forget n3 on all

always:
  - the data model explains every answer and the final data

finally:
  - all slots served
  - replication of shard a is lww
