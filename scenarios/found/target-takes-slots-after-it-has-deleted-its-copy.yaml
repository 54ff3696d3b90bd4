# The source's shard is cut off in the pause of a move of ranges, and the target deletes its copy.
# An operator gives the slots to the target. Then the source's replica takes over.
#
# Source: a directed search.
#
# Shows: the new source takes the operator's claims for the hand-over, and deletes the only keys.
#
# Must hold: every lost write is in the ledger.

scenario: target takes slots after it has deleted its copy
version: 1
source: a directed search
shows: the source takes an operator's claims for the hand-over
holds: every lost write is in the ledger
seed: 101
run: 9s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..2 mix set 1 until 8s
timeline:
  - 1s: rebalance slots 0..2 to n2 strategy immediate
  - when move reaches paused: isolate shard a for 1.8s once
  - 2000ms: admin n2 CLUSTER SETSLOT 0 NODE n2
  - 2100ms: admin n2 CLUSTER SETSLOT 1 NODE n2
  - 2200ms: admin n2 CLUSTER SETSLOT 2 NODE n2
always:
  - every lost write is in the ledger
  - at most one node serves writes of a slot
