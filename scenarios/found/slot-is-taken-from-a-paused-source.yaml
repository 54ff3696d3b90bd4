# The source of a move of ranges stalls in the pause of writes, and is declared failed. An operator
# gives one of the slots to a third shard, and another to the target. Then the source goes on.
#
# Source: a trial on real nodes.
#
# Shows: the source rolls the move back, and deletes the keys of these slots without listing them.
#
# Must hold: every lost write is in the ledger.

scenario: slot is taken from a paused source
version: 1
source: a trial on real nodes
shows: the source deletes the keys of a taken slot in silence
holds: every lost write is in the ledger
seed: 1..10
run: 6s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - log: clients 1 rate 100/s keys unique only slots 0..2 mix set 1 until 900ms
timeline:
  - 1s: rebalance slots 0..2 to n2 strategy immediate
  - when move reaches paused: pause n1 for 1.8s once
  - 2s: admin n3 CLUSTER SETSLOT 1 NODE n3
  - 2.1s: admin n2 CLUSTER SETSLOT 2 NODE n2
always:
  - every lost write is in the ledger
