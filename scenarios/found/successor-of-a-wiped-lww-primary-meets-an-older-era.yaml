# A shard changes to async and back, forgets its replica, and loses its data. The empty primary
# changes to lww, takes writes, and is replaced by a new member. The old replica is then met
# again.
#
# Source: a variant of a failure of the hunt.
#
# Shows: the replica has counted more changes, and the successor knows nothing of the loss. Only
# the Raft log tells it that the replica's era is the older one.
#
# Must hold: the writes since the loss stay.

scenario: successor of a wiped lww primary meets an older era
version: 1
source: a variant of a failure of the hunt
shows: the replica has counted more changes, and the successor knows nothing of the loss
holds: the writes since the loss stay
seed: 1..3
run: 26s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: always, active-replica: yes, coordination: raft}
workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 mix get 1 until 3s
  - new: clients 2 rate 20/s keys unique from 12s until 24s
timeline:
  - 2s: admin n1 n2 CONFIG SET active-replica no
  - 4s: admin n1 n2 CONFIG SET active-replica yes
  - 6s: isolate n2 for 14s
  - 8s: forget n2 on n1 n3 n4
  - 10s: kill n1 losing data restart after 100ms
  - 10.15s: restart n1 with replication=lww active-replica=no
  - 13s: join n5 as replica of a
  - 17s: admin n5 CLUSTER FAILOVER
  - 20.1s: meet n2 via n1 n3 n4
always:
  - the data model explains every answer and the final data
finally:
  - keys lost of new = 0
  - replicas converge
