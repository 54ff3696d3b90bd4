# All other nodes are lost for good, and the operator gives them up at a restored node.
#
# Source: random scenarios.
#
# Shows: a restored node that knows no other member waits for its seeds.
#
# Must hold: it does not wait for them after FORGET-LOST.

scenario: restored node is the only survivor
version: 1
source: random scenarios
shows: a restored node that knows no other member waits for its seeds
holds: it does not wait for them after FORGET-LOST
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
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
eventually:
  - at 12s: slots of shard a served
