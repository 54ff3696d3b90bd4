# A plan moves a slot that an operator has added in the middle of a move key by key.
#
# Source: orrery hunt.
#
# Shows: the target answered the new owner while the plan had reserved the slot. The owner did not
# fetch the keys, and the plan failed for ever on the open slot.
#
# Must hold: the owner asks again until it has the keys.

scenario: plan meets a forgotten move
version: 1
source: orrery hunt
shows: a plan that stays stuck on an open slot
holds: the owner fetches the keys between two attempts of the plan
seed: 1248
run: 24s

cluster:
  nodes: n1..n9
  shards: {a: n1 n2, b: n3 n4, c: n5 n6, d: n7 n8 n9}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    coordination: epoch-vote
    voters: all
    hash-slot-by: key

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 1ms torn 50%

workload:
  - old: clients 1 rate 5/s keys uniform 40 preload 40 only slots 2..3 mix get 1 until 9s
  - kv: clients 2 retries 0 rate 25/s keys uniform 30 preload 30 only slots 2..3 timeout 200ms mix strings 2 hashes 2 expiries 1 counters 1 until 9s

timeline:
  - 1000ms: migrate slots 2..3 from n1 to n3 for 25ms
  - 1300ms: kill shard a restart after 4s
  - 1460ms: cut shard b <-> shard c for 3s
  - 1998ms: migrate slots 2..3 from n1 to n3 for 12ms
  - 2500ms: admin n3 n5 CLUSTER DELSLOTS 2
  - 2700ms: admin n5 CLUSTER ADDSLOTS 2
  - 3197ms: rebalance slots 2..3 to n3 strategy immediate
  - 11s..15s/2s: admin primaries CLUSTER ADDSLOTS 2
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
