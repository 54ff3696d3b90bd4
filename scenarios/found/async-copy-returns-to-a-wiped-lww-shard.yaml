# A shard changes to lww without its forgotten replica, and loses its only disk. The replica then
# returns with the longer history.
#
# Source: a directed search.
#
# Shows: the only copy left is from before lww.
#
# Must hold: the model allows the same losses as under async alone.

scenario: async copy returns to a wiped lww shard
version: 1
source: a directed search
shows: the only copy left is from before lww
holds: the model allows the same losses as under async alone
seed: 306
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    replication: async
    coordination: epoch-vote
    appendfsync: always
workload:
  - kv: clients 1 rate 10/s keys uniform 6
timeline:
  - 3s: forget n2 on n3
  - 3s: restart n1 with replication=lww active-replica=yes
  - 4s: kill n1 losing data
  - 4s: restart n1 with replication=async active-replica=no
  - 5s: meet n2 via n3
always:
  - the data model explains every answer and the final data
