# The target of a move dies with a whole copy, and an operator opens the slot towards it.
#
# Source: a directed trial.
#
# Shows: the owner opens no move to a failed node.
#
# Must hold: a deleted key stays deleted.

scenario: move opened to dead target
version: 1
source: a directed trial
shows: the owner opens no move to a failed node
holds: a deleted key stays deleted
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  slots: {a: 0..3999, b: 4000..5999, c: 6000..7999, d: 8000..9999, e: 10000..16383}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: kill n2 restart after 10s once
  - 6s: expect n1 answers DEL b -> 1
  - 6.5s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 7s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 30s: expect owner of slot 3300 answers GET b -> nil
