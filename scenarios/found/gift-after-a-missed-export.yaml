# The source's replica misses a move. The target empties the slot and gives it back, and the
# replica takes over.
#
# Source: a directed search.
#
# Shows: the replica serves the keys that it had before the move.
#
# Must hold: a deleted key stays deleted, and the gift succeeds once the old keys are gone.

scenario: gift after a missed export
version: 1
source: a directed search
shows: the replica serves the keys that it had before the move
holds: a deleted key stays deleted, and the gift succeeds once the old keys are gone
seed: 1..2
run: 15s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - 2s: isolate n4 for 5s
  - 4.5s: expect n2 answers DEL b -> 1
  - 4.6s: admin n2 CLUSTER SETSLOT 3300 NODE n1
  - 6.5s: kill n1 restart after 4s
  - 13s: admin n2 CLUSTER SETSLOT 3300 NODE n4
  - 14s: expect n4 answers GET b -> nil
always:
  - the data model explains every answer and the final data
