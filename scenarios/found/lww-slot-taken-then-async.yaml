# An operator takes a slot from a stopped lww shard, and the new owner later changes to async.
#
# Source: orrery hunt.
#
# Shows: the model judged the key by the members of the old shard, which had dropped it.
#
# Must hold: the model follows a slot to its new shard under epoch-vote, too.

scenario: lww slot taken then async
version: 1
source: orrery hunt
shows: the model follows a slot that an operator has taken
holds: the data model explains all data
seed: 1
run: 40s

cluster:
  nodes: n1..n3
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: async
    reads-when-down: yes
    slow-threshold: 0ms
    rank-delay: 100ms
    backlog-size: 64KiB
    read-level: all
    lww-clock-ahead: 100ms

workload:
  - kv: clients 1 rate 60/s keys uniform 20 only slots 5461..5524 mix hset 5 hget 3 hdel 1 hgetall 1 until 32.5s

timeline:
  - 5s:  restart n2 n3 with replication=lww
  - 10s: stop n2 restart after 10s
  - 15s: admin n3 CLUSTER DELSLOTS 5462
  - 15s: admin n3 CLUSTER ADDSLOTS 5462
  - 34s: restart any with replication=async active-replica=no

always:
  - the data model explains every answer and the final data
