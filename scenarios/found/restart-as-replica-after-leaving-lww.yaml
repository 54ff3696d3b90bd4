# A primary changes to async, gives one full copy, and dies before its snapshot.
#
# Source: orrery hunt.
#
# Shows: it converts its data again at the restart, which gives the keys other versions, and then
# follows its former replica.
#
# Must hold: it takes a full copy, so both have the same data.

scenario: restart as replica after leaving lww
version: 1
source: orrery hunt
shows: a conversion is repeated by a later replica
holds: the replicas converge
seed: 3
run: 20s

cluster:
  nodes: n1..n7
  shards: {a: n1..n3, b: n4..n7}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    slow-window: 500ms
    backlog-size: 2KiB
    lww-compare-rate: 0
    coordination: raft

workload:
  - kv:  clients 4 rate 30/s keys zipf 100 0.99 only slots 8192..8255 mix hset 5 hget 3 hdel 1 hgetall 1 until 10s
  - log: clients 2 attached to n1..n7 rate 10/s keys unique timeout 300ms until 10s

timeline:
  - 1s:                         isolate best replica of shard a for 1.9s
  - 2.61s:                      power off primary of shard a restart after 2.39s
  - 2.756s:                     admin n2..n7 CONFIG SET active-replica yes
  - 3s:                         admin n3 CONFIG SET active-replica yes
  - 5s:                         cut primary of shard b -> best replica of shard b
  - 5.834s:                     admin n1 CONFIG SET active-replica yes
  - 5.84s:                      kill primary of shard b
  - 6.561s:                     admin n1..n3 CONFIG SET active-replica no
  - when full sync begins +0ms: kill primary of shard a

settle:
  at: 7.6s

finally:
  - replicas converge
