# n1 is the only voter of two nodes. It hands over twice, so the log grows, and is restored while n2
# is paused.
#
# Source: a directed search.
#
# Shows: a sole voter with an old log elects itself, and forks the log.
#
# Must hold: the voter first fetches the entries of its replica.

scenario: only raft voter is restored
version: 1
source: a directed search
shows: a sole voter with an old log elects itself, and forks the log
holds: the voter first fetches the entries of its replica
seed: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
workload:
  - kv: clients 2 rate 30/s keys uniform 20 until 9s
timeline:
  - 1s: kill n1 taking a backup restart after 0s
  - 2s: failover n2
  - 3s: failover n1
  - 5s: pause n2 for 2s
  - 5s: kill n1 restoring the backup restart after 0s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
  - replicas converge
