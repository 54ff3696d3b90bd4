# All primaries are backed up, and hand over. They are then restored behind a cut, where they
# restart once more.
#
# Source: a directed search.
#
# Shows: the old primaries were a majority of their own, and served beside their successors.
#
# Must hold: restored voters wait for all members.

scenario: most voters are restored behind a cut
version: 1
source: a directed search
shows: the old primaries were a majority of their own, and served beside their successors
holds: restored voters wait for all members
seed: 1
run: 14s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - kv: clients 2 rate 30/s keys uniform 20 until 9s
timeline:
  - 1s: kill n1 n3 n5 taking a backup restart after 0s
  - 2s: failover n2
  - 3s: failover n4
  - 4s: failover n6
  - 5s: cut n1 n3 n5 <-> n2 n4 n6 for 3s
  - 5s: kill n1 n3 n5 restoring the backup restart after 0s
  - 6s: restart n1 n3 n5
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
  - replicas converge
