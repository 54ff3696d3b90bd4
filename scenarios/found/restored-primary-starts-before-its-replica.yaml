# All nodes stop at once. One primary is restored, and its replica starts last.
#
# Source: a directed search.
#
# Shows: no node remembered the newer data, so the primary served its old ones.
#
# Must hold: a restored primary waits for all members of its shard.

scenario: restored primary starts before its replica
version: 1
source: a directed search
shows: no node remembered the newer data, so the primary served its old ones
holds: a restored primary waits for all members of its shard
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - kv: clients 2 rate 30/s keys uniform 20 until 9s
timeline:
  - 1s: kill n1 taking a backup restart after 0s
  - 5s: kill n1 restoring the backup restart after 0s
  - 5s: kill n3 n4 restart after 0s
  - 5s: kill n2 restart after 3s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
  - replicas converge
