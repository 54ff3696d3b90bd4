# The source of a move of ranges and its replica stall, and an operator takes two slots. The source
# hears of the first, and rolls back. It hears of the second while it waits for its replica.
#
# Source: a directed search.
#
# Shows: the move hides the keys of the second slot, so the source neither lists nor deletes them.
#
# Must hold: every lost write is in the ledger.

scenario: slots are taken from a cleaning source
version: 1
source: a directed search
shows: the source overlooks the hidden keys of a taken slot
holds: every lost write is in the ledger
seed: 1..10
run: 9s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..2 mix set 1 until 8s
timeline:
  - 1s: rebalance slots 0..2 to n2 strategy immediate
  - when move reaches paused: pause shard a for 1.8s once
  - 2000ms: admin n3 CLUSTER SETSLOT 1 NODE n3
  - 2100ms: admin n2 CLUSTER SETSLOT 2 NODE n2
always:
  - every lost write is in the ledger
  - at most one node serves writes of a slot
