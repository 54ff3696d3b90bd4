# The source of a move of ranges loses power in the pause, and the target deletes its copy. An
# operator gives the slots to the target, which restarts before the source returns.
#
# Source: orrery hunt --reassign.
#
# Shows: neither end knows that the keys have not arrived, and the source deletes them unlisted.
#
# Must hold: every lost write is in the ledger.

scenario: target restarts after it takes all slots
version: 1
source: orrery hunt --reassign
shows: the source takes an operator's claims for the hand-over
holds: every lost write is in the ledger
seed: 1..20
run: 9s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 2..3 mix get 1 until 1s
timeline:
  - 1s: rebalance slots 2..3 to n2 strategy immediate
  - when move reaches paused: isolate n1 for 4s once
  - 1100ms: kill n1 restart after 4s
  - 2500ms: admin n2 CLUSTER SETSLOT 2 NODE n2
  - 2600ms: admin n2 CLUSTER SETSLOT 3 NODE n2
  - 4s: restart n2
finally:
  - every lost write is in the ledger
