# The target's replica misses the rollback of a move. The source empties the slot and gives it to
# the target, and the replica takes over.
#
# Source: a directed search.
#
# Shows: the replica takes the gift for the end of the move, and serves its old copy.
#
# Must hold: a deleted key stays deleted, and the gift succeeds once the old keys are gone.

scenario: gift after a missed rollback
version: 1
source: a directed search
shows: the replica takes the gift for the end of the move, and serves its old copy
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
  - when move reaches paused: isolate n5 for 5s once
  - when move reaches paused: admin n1 CLUSTER CANCELSLOTMIGRATIONS once
  - when move reaches paused: hold n2 -> n1 for 100ms once
  - 4s: expect n1 answers DEL b -> 1
  - 4.1s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 6.5s: kill n2 restart after 4s
  - 13s: admin n1 CLUSTER SETSLOT 3300 NODE n5
  - 14s: expect n5 answers GET b -> nil
always:
  - the data model explains every answer and the final data
