# A shard adds a slot before its owner has seen the result of its own DELSLOTS.
#
# Source: orrery hunt.
#
# Shows: with Raft the owner applies both entries at once. It has not given the slot to that shard,
# so it lists the keys that it drops.
#
# Must hold: every lost write is in the ledger.

scenario: slot is added before delslots is seen
version: 1
source: orrery hunt
shows: an owner hears of its DELSLOTS and of the next owner at once
holds: it lists the keys
seed: 1..100
run: 8s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {coordination: raft, node-timeout: 2s}

workload:
  - old: clients 1 rate 10/s keys unique preload 50 only slots 16000..16000 until 1s

timeline:
  - 2s:   cut any -> n5  for 300ms
  - 2s:   admin n5 CLUSTER DELSLOTS 16000
  - 2.1s: admin n3 CLUSTER ADDSLOTS 16000

finally:
  - every lost write is in the ledger
  - all slots served
