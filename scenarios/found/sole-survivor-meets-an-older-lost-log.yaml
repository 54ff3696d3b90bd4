# A node survives two losses of the majority. A node from before the first loss is met again.
#
# Source: a trial of the steps for recovery.
#
# Shows: the survivor gives up its log of one member for the old one, which has no majority.
#
# Must hold: the survivor serves on.

scenario: sole survivor meets an older lost log
version: 1
source: a trial of the steps for recovery
shows: the survivor gives up its log of one member for the old one, which has no majority
holds: the survivor serves on
seed: 1..3
run: 22s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 1s: kill n2 n3
  - 3s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
  - 5s: start n2
  - 5500ms: meet n2 via n1
  - 8s: failover n2
  - 10s: kill n2
  - 12s: admin n1 CLUSTER FORGET-LOST n2 ACCEPT-LOSS
  - 15s: start n3
  - 15500ms: meet n3 via n1
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
