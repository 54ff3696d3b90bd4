# The source of a move dies when the target has a whole copy. The target then takes the slot.
#
# Source: a review of the code.
#
# Shows: the target drops the only copy of the keys.
#
# Must hold: the target serves its copy.
#
# With `coordination: raft` the result differs: the log calls the move off when the source fails.

scenario: target takes a slot of its dead source
version: 1
source: a review of the code
shows: the target drops the only copy of the keys
holds: the target serves its copy
seed: 1..2
run: 7s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: power off n1 once
  - 4s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 6s: expect n2 answers GET b -> v
