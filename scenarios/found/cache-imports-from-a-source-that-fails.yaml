# A cache imports a slot from an `async` shard whose primary has restarted during the move. When that primary failed,
# the cache took the move for outdated, and dropped its keys of the slot.
#
# Source: the hunt.
#
# Shows: the move goes on while the primary of such a source is failed.
#
# Must hold: the data model explains every answer.

scenario: cache imports from a source that fails
version: 1
source: the hunt
shows: the move goes on while the primary of such a source is failed
holds: the data model explains every answer
seed: 5328530
run: 70s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: async
    voters: all
    replica-validity: 1s
    maxmemory: 250KiB
    maxmemory-policy: noeviction
    n1: {replication: cache}
workload:
  - filler: clients 1 rate 30/s keys uniform 60 only slots 5463..5466 value 8kB
timeline:
  - 27.7s: power off n2 restart after 2.3s
  - 35s:   migrate slots 5463..5463 from n2 to n1 for 2s
  - 35s:   isolate n2 for 5s
  - 60s:   restart n3
  - 65s:   kill n3
  - 66.7s: migrate slots 5463..5526 from n1 to n2
always:
  - the data model explains every answer and the final data
