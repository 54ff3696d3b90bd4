# The target of a move serves the slot while its syncs are slow, and all nodes lose power. FORGET-LOST at the target
# undoes the move. The target deleted the only copy of a key without a word.
#
# Source: a review of the code.
#
# Shows: the target lists the keys of an import that FORGET-LOST has undone.
#
# Must hold: the ledger has the key.

scenario: forget lost undoes a served move
version: 1
source: a review of the code
shows: the target lists the keys of an import that FORGET-LOST has undone
holds: the ledger has the key
seed: 1
run: 14s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 0.2s: expect n1 answers SET {06S}k old
  - 2.1s: rebalance slots 0 to n2
  - when move reaches handing-over: disk slow n2 sync 500ms for 200ms once
  - 2.23s: expect n2 answers GET {06S}k -> old
  - 2.25s: power off n1 n3
  - 2.25s: power off n2 restart after 1s
  - 8s: admin n2 CLUSTER FORGET-LOST n1 n3 ACCEPT-LOSS
finally:
  - ledger lists exactly 1 writes
