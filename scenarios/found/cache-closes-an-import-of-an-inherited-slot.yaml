# The source of a move in a cache dies, and a third shard inherits the slot.
#
# Source: orrery hunt.
#
# Shows: the target closed the slot and kept the keys. A later import would have served their old
# values.
#
# Must hold: the target drops the keys when it closes the slot.

scenario: cache closes an import of an inherited slot
version: 1
source: orrery hunt
shows: stale keys of a slot that a third shard owns
holds: the target drops them at once
seed: 378
run: 24s

cluster:
  nodes: n1..n9
  shards: {a: n1 n2, b: n3 n4, c: n5 n6, d: n7 n8 n9}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: cache
    coordination: raft
    voters: all
    hash-slot-by: field

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 1ms torn 50%

workload:
  - old: clients 1 rate 5/s keys uniform 40 preload 40 only slots 2..3 mix get 1 until 9s
  - kv: clients 2 retries 0 rate 25/s keys uniform 30 preload 30 only slots 2..3 timeout 200ms mix strings 2 hashes 2 expiries 1 counters 1 until 9s

timeline:
  - 1000ms: migrate slots 2..3 from n1 to n3 for 10ms
  - 1300ms: kill shard a restart after 4s
  - 1603ms: kill shard b restart after 3s
  - 2600ms: admin n5 CLUSTER SETSLOT 2 NODE n5
  - 5568ms: kill n6 restart after 5ms
  - 11s: admin n1 PING
  - 11100ms..15100ms/2s: admin primaries CLUSTER SETSLOT 2 STABLE
  - 11200ms..15200ms/2s: admin primaries CLUSTER SETSLOT 3 STABLE

settle:
  at: 9s

always:
  - at most one node serves writes of a slot
  - epochs never go down
  - the data model explains every answer and the final data

eventually:
  - within 14s of settle: all slots served
  - within 14s of settle: moves of slots are done

finally:
  - replicas converge
  - no key is outside its shard
