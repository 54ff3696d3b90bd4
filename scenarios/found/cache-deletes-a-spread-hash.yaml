# A cache of lww deletes a spread hash of which it has no part.
#
# Source: the hunt, shrunk.
#
# Shows: the delete also takes the earlier fields of other members. The data model missed such a
# delete.
#
# Must hold: the model accepts the loss of these fields.

scenario: cache deletes a spread hash
version: 1
source: the hunt, shrunk
shows: a member that has evicted keys deletes a spread hash
holds: the data model knows of that delete
seed: 854190
run: 12s

cluster:
  nodes: n1 n2 n3 n4 n5 n9
  shards: {a: n1 n2 n3, b: n4 n5, c: n9}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    coordination: raft
    hash-slot-by: field
    slow-window: 2s
    read-level: all
    maxmemory: 150KiB
    maxmemory-policy: volatile-ttl

network:
  default: latency lognormal 500us p99 3ms

workload:
  - warmed: clients 2 attached to n1 n2 n3 n4 n5 n9 rate 60/s keys uniform 20 mix strings 3 hashes 2 expiries 2 timeout 300ms until 58.2s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..5 mix set 1 value 8kB ttl 3s until 58.2s

timeline:
  - 1s:   isolate n2 for 3.7s
  - 4.7s: pause n1 for 5.3s

always:
  - the data model explains every answer and the final data
