# The primary of an `lww` shard without slots gets CLUSTER REPLICATE while its disk is full. The shard changes to
# `async` and gets a slot. The node restarted in that shard, and served the slot without its keys.
#
# Source: a review of the code.
#
# Shows: a primary stores that it leaves its `lww` shard, as a replica does.
#
# Must hold: no key is lost.

scenario: empty lww primary forgets its replicate
version: 1
source: a review of the code
shows: a primary stores that it leaves its `lww` shard, as a replica does
holds: no key is lost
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
  - 2s:    disk full n1 for 5s
  - 2s:    admin n2 CLUSTER FAILOVER
  - 2.002s: admin n1 CLUSTER REPLICATE n3
  - 3s:    admin n2 n4 CONFIG SET active-replica no
  - 5s:    admin n4 CLUSTER MIGRATESLOTS SLOTSRANGE 3168 3168 NODE n2
  - 5s:    kill n1 restart after 5s
  - 7s:    power off n2
always:
  - the data model explains every answer and the final data
