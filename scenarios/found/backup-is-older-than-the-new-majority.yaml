# The backups of n1 and n2 name no other member. Three nodes join and one becomes primary. Then n1 and
# n2 are restored together.
#
# Source: a trial on real nodes.
#
# Shows: the restored nodes hear all members that they know, and serve beside their successor.
#
# Must hold: they wait for members that they do not know, and follow the longer log.

scenario: backup is older than the new majority
version: 1
source: a trial on real nodes
shows: the restored nodes hear all members that they know, and serve beside their successor
holds: they wait for members that they do not know, and follow the longer log
seed: 1
run: 16s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2}
  spares: n3..n5
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, voters: all}
variants:
  raft: coordination=raft
  epoch-vote: coordination=epoch-vote
workload:
  - kv: clients 2 rate 30/s keys uniform 20 until 12s
timeline:
  - 1s: kill n1 n2 taking a backup restart after 0s
  - 2s: join n3 n4 n5 as replica of shard a
  - 6s: failover n3
  - 8s: kill n1 n2 restoring the backup restart after 0s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
  - replicas converge
