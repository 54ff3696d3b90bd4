# A restored replica waits for its primary, which is gone for good.
#
# Source: random scenarios.
#
# Shows: the replica names that primary as the member to forget.
#
# Must hold: the replica accepts CLUSTER FORGET for it.

scenario: restored replica forgets its lost primary
version: 1
source: random scenarios
shows: the replica names that primary as the member to forget
holds: the replica accepts CLUSTER FORGET for it
seed: 1
run: 20s
cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - w: clients 1 rate 10/s keys uniform 30 mix set 3 get 2
timeline:
  - 1s: kill n1 n2 n3 n4 taking a backup restart after 0s
  - 4s: kill n1
  - 4s: kill n2 restoring the backup restart after 0s
  - 8s: admin n2 CLUSTER FORGET n1
  - 10s: admin n2 CLUSTER FAILOVER FORCE
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
eventually:
  - at 14s: slots of shard a served
  - at 14s: members of n2..n4 = n2..n4
