# The only voter is named as lost. It returns with its directory, and an operator meets it.
#
# Source: a trial of the steps for recovery.
#
# Shows: the node needs nobody for a lease in its old log, and serves beside its successor.
#
# Must hold: the node gives up its log, and joins the new one.

scenario: lost sole voter is met again
version: 1
source: a trial of the steps for recovery
shows: the node needs nobody for a lease in its old log, and serves beside its successor
holds: the node gives up its log, and joins the new one
seed: 1..3
run: 12s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 1s: power off n1
  - 3s: admin n2 CLUSTER FORGET-LOST n1 ACCEPT-LOSS
  - 6s: start n1
  - 7s: meet n1 via n2
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
