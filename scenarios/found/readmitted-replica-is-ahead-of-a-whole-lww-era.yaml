# A power cut takes the last writes of a primary, and its replica is forgotten. The shard runs lww
# for a while, which does not raise its offset. The replica then returns with the greater offset.
#
# Source: a directed search.
#
# Shows: an offset says nothing about the writes under lww.
#
# Must hold: the replica copies the primary, and no write of the lww era is lost.

scenario: readmitted replica is ahead of a whole lww era
version: 1
source: a directed search
shows: an offset says nothing about the writes under lww
holds: the replica copies the primary, and no write of the lww era is lost
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, appendfsync: no}
workload:
  - kv: clients 2 rate 30/s keys uniform 6 only slots 0..5000
timeline:
  - 5s:    kill n2 restart after 7s
  - 5s:    power off n1 restart after 200ms
  - 5.5s:  forget n2 on n3
  - 5.6s:  admin n1 CONFIG SET active-replica yes
  - 12s:   admin n1 CONFIG SET active-replica no
  - 12.1s: meet n2 via n3
always:
  - the data model explains every answer and the final data
finally:
  - all slots served
