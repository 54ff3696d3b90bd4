# The target of a move serves the slot while its disk is full, and all nodes lose power. FORGET-LOST at the target
# undoes the move. The target deleted the keys without a word.
#
# Source: a review of the code.
#
# Shows: the target lists the keys of an import that FORGET-LOST has undone.
#
# Must hold: the ledger has the lost write.

scenario: forget lost undoes a served move
version: 1
source: a review of the code
shows: the target lists the keys of an import that FORGET-LOST has undone
holds: the ledger has the lost write
seed: 1
run: 14s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: raft, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET {06S}k old, SET {06S}d old
  - 2.1s: rebalance slots 0 to n2
  - when move reaches handing-over: disk full n2 for 300ms once
  - 2.23s: expect n2 answers SET {06S}k new, DEL {06S}d -> 1
  - 2.25s: power off n1 n3
  - 2.25s: power off n2 restart after 1s
  - 8s: admin n2 CLUSTER FORGET-LOST n1 n3 ACCEPT-LOSS
finally:
  - ledger lists exactly 1 writes
