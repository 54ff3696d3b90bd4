# The target of a move in a cache dies just as the slot becomes its own.
#
# Source: the hunt, shrunk.
#
# Shows: The slot goes to a third shard. The target returns with its import still open, and with the
# keys.
#
# Must hold: The target closes the import and drops the stale keys.

scenario: cache target dies with the slot
version: 1
source: the hunt, shrunk
shows: a cache node that returns with an import whose slot a third shard owns
holds: no key stays outside its shard
seed: 876764
run: 43.26s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7 n8 n9
  shards: {a: n1 n2, b: n3 n4, c: n5, d: n6 n7}
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: cache
    coordination: raft
    voters: all
    slow-window: 2s
    lww-compare-rate: 0
    storage-compression: lz4
  spares: n8 n9

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 2ms torn 0%

workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 4098..4161 mix get 1 value 20kB until 14.75s
  - log: clients 2 rate 10/s keys unique mix set 1 timeout 1s until 14.75s

timeline:
  - 5s:    migrate slots 4098..4161 from n3 to n5
  - 5.69s: kill n5 restart after 1.18s

settle:
  at: 13.75s

finally:
  - no key is outside its shard
