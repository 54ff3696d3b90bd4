# A member of an lww shard without slots is told to follow another shard while its disk is full. Its old shard changes
# to async and imports a slot. After a restart the member served that slot without its keys.
#
# Source: a review of the code.
#
# Shows: an lww member stores that it leaves, also if its shard has no slots.
#
# Must hold: no write is lost.

scenario: lww member of an empty shard forgets its replicate
version: 1
source: a review of the code
shows: an lww member stores that it leaves, also if its shard has no slots
holds: no write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 1s, coordination: raft, appendfsync: always, active-replica: yes}
workload:
  - kv: clients 3 rate 30/s keys uniform 20 only slots 3166..3169 timeout 200ms mix set 3 get 3 del 2
timeline:
  - 1s:    admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 3276 NODE n4
  - 2s:    disk full n2 for 5s
  - 2s:    admin n2 CLUSTER REPLICATE n3
  - 3s:    admin n1 n4 CONFIG SET active-replica no
  - 5s:    admin n4 CLUSTER MIGRATESLOTS SLOTSRANGE 3168 3168 NODE n1
  - 5s:    kill n2 restart after 5s
  - 7s:    power off n1
always:
  - the data model explains every answer and the final data
