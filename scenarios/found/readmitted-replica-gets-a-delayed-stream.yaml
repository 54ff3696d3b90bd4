# A replica is forgotten behind a cut, and its shard changes to lww. When it is met again, the old
# stream reaches it, and its primary dies.
#
# Source: a directed search.
#
# Shows: a delayed stream says nothing about the age of the data.
#
# Must hold: the replica is not elected.

scenario: readmitted replica gets a delayed stream
version: 1
source: a directed search
shows: a delayed stream says nothing about the age of the data
holds: the replica is not elected
seed: 1303
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1000ms, replication: async, coordination: raft, appendfsync: always}
network:
  default: latency exp 1ms
workload:
  - kv: clients 2 rate 15/s keys uniform 6 only slots 0..5000 mix counters 2 hashes 1
timeline:
  - 1.7s:  cut n1 -> n2 for 1.6s
  - 2.95s: forget n2 on n3
  - 2.95s: admin n1 CONFIG SET active-replica yes
  - 3.9s:  meet n2 via n4
  - 3.99s: kill n1 restart after 3.42s
always:
  - the data model explains every answer and the final data
