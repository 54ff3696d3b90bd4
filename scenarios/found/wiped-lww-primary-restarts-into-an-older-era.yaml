# A shard changes to async and back to lww, forgets its replica, and loses its data. The empty primary
# takes writes. The replica is met again while the primary restarts.
#
# Source: a failure of the hunt.
#
# Shows: the primary hears of more changes before it has a lease, and drops its writes.
#
# Must hold: the writes since the loss stay.

scenario: wiped lww primary restarts into an older era
version: 1
source: a failure of the hunt
shows: the primary hears of more changes before it has a lease, and drops its writes
holds: the writes since the loss stay
seed: 1..3
run: 22s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: always, active-replica: yes, coordination: epoch-vote}
workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 mix get 1 until 3s
  - new: clients 2 rate 20/s keys unique from 12s until 20s
timeline:
  - 2s: admin n1 n2 CONFIG SET active-replica no
  - 4s: admin n1 n2 CONFIG SET active-replica yes
  - 6s: isolate n2 for 10s
  - 8s: forget n2 on n1 n3 n4
  - 10s: kill n1 losing data restart after 100ms
  - 10.15s: restart n1 with replication=lww active-replica=no
  - 16.1s: meet n2 via n3 n4
  - 16s: stop n1 restart after 1s
always:
  - the data model explains every answer and the final data
finally:
  - keys lost of new = 0
  - replicas converge
