# The last node restarts just after FORGET-LOST, and waited for the lost nodes for good.
#
# Source: a directed trial.
#
# Shows: a restored sole survivor that restarts before it has settled.
#
# Must hold: it serves when the operator repeats FORGET-LOST.

scenario: only survivor restarts after forget-lost
version: 1
source: a directed trial
shows: a restored sole survivor that restarts before it has settled
holds: it serves when the operator repeats FORGET-LOST
seed: 1
run: 20s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - w: clients 1 rate 10/s keys uniform 30 mix set 3 get 2
timeline:
  - 1s: kill n1 n2 n3 taking a backup restart after 0s
  - 4s: kill n2 n3
  - 4s: kill n1 restoring the backup restart after 0s
  - 8s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
  - 8010ms: kill n1 restart after 0s
  - 13s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
eventually:
  - at 18s: slots of shard a served
