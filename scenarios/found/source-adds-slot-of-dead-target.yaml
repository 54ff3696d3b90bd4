# The target of a move dies for good at the hand-over. The source frees the slot and adds it again.
#
# Source: a directed trial.
#
# Shows: the source keeps its keys until the target has confirmed the move.
#
# Must hold: the key is still there.
#
# With `coordination: raft` the result differs: the commit is final, and only the target has the key.

scenario: source adds slot of dead target
version: 1
source: a directed trial
shows: the source keeps its keys until the target has confirmed the move
holds: the key is still there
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
  - when move reaches handing-over: kill n2 once
  - 7s: expect n1 answers CLUSTER DELSLOTS 3300
  - 8s: expect n1 answers CLUSTER ADDSLOTS 3300
  - 30s: expect n1 answers GET b -> v
