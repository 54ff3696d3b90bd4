# A shard takes a half-moved slot from a dead source, and fails over before the log has decided.
#
# Source: orrery hunt.
#
# Shows: only the node that had got the command would have asked for the moved keys, so they stayed
# hidden. The taker fails over again before its replica has heard of the search.
#
# Must hold: the member that sees the slot come from a dead shard asks for its keys.

scenario: taker fails over in a forgotten move
version: 1
source: orrery hunt
shows: hidden keys after a failover of the taker
holds: the new owner fetches them
seed: 52
run: 24s

cluster:
  nodes: n1..n9
  shards: {a: n1 n2, b: n3 n4, c: n5 n6, d: n7 n8 n9}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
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
  - 1200ms: admin n3 CLUSTER SETSLOT 2 STABLE
  - 1300ms: kill shard a restart after 4s
  - 2232ms: cut shard b <-> shard c for 3s
  - 2492ms: power off n2 restart after 50ms
  - 2600ms: admin n5 CLUSTER SETSLOT 2 NODE n5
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
