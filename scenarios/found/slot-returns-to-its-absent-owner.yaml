# A shard takes a slot from an absent owner and gives it up. The first owner adds it again.
#
# Source: orrery hunt --reassign.
#
# Shows: keys that were deleted in between return, and no ledger lists them.
#
# Must hold: every lost write is in the ledger.

scenario: slot returns to its absent owner
version: 1
source: orrery hunt --reassign
shows: keys that were deleted in between return, and no ledger lists them
holds: every lost write is in the ledger
seed: 662
run: 40s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, replica-validity: 1s}
workload:
  - kv: clients 2 rate 15/s keys uniform 4 only slots 2..5 mix set 3 get 2 del 1 until 7s
timeline:
  - 3s:  isolate shard a
  - 4s:  admin n2 CLUSTER SETSLOT 4 NODE n2
  - 5s:  admin n2 CLUSTER DELSLOTS 4
  - 10s: admin n1 CLUSTER ADDSLOTS 4
settle:
  at: 5s
finally:
  - every lost write is in the ledger
