# The target of a move dies with a whole copy. The source keeps the slot and empties it. It then
# gives the slot to the target, which is not yet declared failed.
#
# Source: a review of the code.
#
# Shows: the target takes the gift for the end of its move, and serves the old copy.
#
# Must hold: a deleted key stays deleted.

scenario: slot is given to a silent target
version: 1
source: a review of the code
shows: the target serves the copy of a move that was rolled back
holds: a deleted key stays deleted
seed: 1..2
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 3s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: power off n2 restart after 4s once
  - 2.5s: admin n1 CLUSTER CANCELSLOTMIGRATIONS
  - 3.5s: expect n1 answers DEL b -> 1
  - 3.6s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 8.5s: admin n1 CLUSTER SETSLOT 3300 NODE n2
  - 9s: expect n2 answers GET b -> nil
