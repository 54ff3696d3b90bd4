# All nodes of a source lose their disks during a move key by key.
#
# Source: orrery hunt.
#
# Shows: the target kept the moved keys where no client found them, and they went stale.
#
# Must hold: the source asks the other shards for keys of its slots, and takes them back.

scenario: source forgets its move
version: 1
source: orrery hunt
shows: stale copies at the target of a forgotten move
holds: the owner takes the keys back
seed: 2090337
run: 20s

cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    reads-when-down: yes
    backlog-size: 64KiB
    maxmemory: 250KiB
    maxmemory-policy: volatile-lfu
    coordination: raft

disk:
  default: torn 100%

workload:
  - log:    clients 2 rate 30/s keys unique
  - filler: clients 1 rate 30/s keys uniform 60 only slots 5461..5464 mix set 1 value 8kB ttl 1h until 12.831s

timeline:
  - 1.67s: migrate slots 5461..5461 from n3 to n1 for 6ms
  - 8s:    kill n3 losing disk restart after 1.838s
  - 9s:    kill n4 losing disk restart after 1s

always:
  - the data model explains every answer and the final data
