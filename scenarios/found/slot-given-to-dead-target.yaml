# The target of a move dies with a whole copy, and an operator then gives it the emptied slot.
#
# Source: a directed trial.
#
# Shows: the owner gives no slot to a failed node.
#
# Must hold: a deleted key stays deleted.

scenario: slot given to dead target
version: 1
source: a directed trial
shows: the owner gives no slot to a failed node
holds: a deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n2 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: kill n1 restart after 10s once
  - 6s: expect n2 answers DEL b -> 1
  - 7s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 20s: expect owner of slot 3300 answers GET b -> nil
