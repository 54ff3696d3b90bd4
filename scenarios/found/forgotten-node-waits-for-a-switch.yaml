# A replica restarts with `coordination: raft`, and is forgotten before the others have the setting.
#
# Source: a trial with real nodes.
#
# Shows: it said that it waited for the end of elections, moves and plans.
#
# Must hold: it says that it is forgotten.
#
# With `coordination: raft` the result differs: the replica has a log, and waits for no switch.

scenario: forgotten node waits for a switch
version: 1
source: a trial with real nodes
shows: a forgotten node said that it waited for the end of elections, moves and plans
holds: it says that it is forgotten
seed: 1
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}

timeline:
  - 1s: restart n4 with coordination=raft
  - 3s: forget n4 on n1
  - 6s: expect n4 answers CLUSTER INFO -> *this node is forgotten*
