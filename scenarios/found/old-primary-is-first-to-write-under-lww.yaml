# A primary changes to lww and is cut off. Its replica completes the change without the last write,
# and both then write that key.
#
# Source: a directed search.
#
# Shows: the data model demanded that write of the replica while it was cut off.
#
# Must hold: the write may be missing there until the members meet.

scenario: old primary is first to write under lww
version: 1
source: a directed search
shows: the data model demanded that write of the replica while it was cut off
holds: the write may be missing there until the members meet
seed: 1384
run: 9008ms
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2, c: n3, d: n5, e: n6}
  settings: {coordination: raft, voters: primaries, node-timeout: 500ms, appendfsync: everysec, replication: async}
network:
  default: latency exp 500us
workload:
  - kv: clients 2 rate 300/s keys uniform 6 preload 6 only slots 0..0 mix set 2 del 1 get 1 from 2990ms until 3028ms
timeline:
  - 3000ms: admin shard a CONFIG SET active-replica yes
  - 3002ms: isolate n3 for 7ms
  - 3008ms: isolate n1 n2 with their clients for 3s
  - 3008ms: power off n6 n2 n5 restart after 0ms
  - 3708ms: admin primaries SET kv:81999 z
  - 3819ms: power off n1 restart after 0ms
  - 4508ms: admin primaries SET kv:81999 z
  - 5508ms: admin primaries SET kv:81999 z
  - 7508ms: admin primaries CLUSTER SETSLOT 0 STABLE
settle:
  at: 6008ms
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
