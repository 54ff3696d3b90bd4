# A DEL goes to all shards while the slot of its key has no owner.
#
# Source: orrery hunt.
#
# Shows: with `hash-slot-by: field`, the former owner keeps the keys of a slot that it has given up,
# and serves them again after ADDSLOTS. So a DEL in between must fail.
#
# Must hold: no acknowledged DEL is undone.

scenario: spread delete misses a released slot
version: 1
source: orrery hunt
shows: a DEL goes to all shards while the slot of its key has no owner
holds: it is refused
seed: 1..50
run: 12s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {hash-slot-by: field, node-timeout: 2s, require-full-coverage: no}

workload:
  - kv: clients 2 rate 40/s keys uniform 20 only slots 15495..15495 mix set 2 get 3 del 2 until 10s

timeline:
  - 2s: admin n3 CLUSTER DELSLOTS 15495
  - 2s: drain n3 strategy immediate
  - 7s: admin n3 CLUSTER ADDSLOTS 15495

always:
  - no deleted key returns

finally:
  - every lost write is in the ledger
  - all slots served
