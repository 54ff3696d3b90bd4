# A replica dies during the change to lww. The primary later takes a new epoch.
#
# Source: a directed trial.
#
# Shows: A proposer with a new epoch may have outbid a successor that has completed the change.
#
# Must hold: This proposer has had a lease throughout, so it goes on serving under async.
#
# With `coordination: raft` the result differs: the log has allowed the change, so the primary
# completes it in its new epoch.

scenario: proposer of lww takes an epoch during its lease
version: 1
source: a directed trial
shows: a proposer of lww takes an epoch while a mate is silent
holds: it goes on serving
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4 n5}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all}

network:
  default: latency 20ms

workload:
  - a: clients 3 asks any member shared rate 30/s keys uniform 8 only slots 0..3 mix strings 3 counters 1 retries 0 timeout 300ms until 7s

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1075ms: power off n3
  - 5s: admin n1 CLUSTER BUMPEPOCH

always:
  - the data model explains every answer and the final data

finally:
  - replication of shard a is async
  - all slots served
