# A node is cut off. The two others are replaced by new nodes, and destroyed. An operator gives them
# up at the first node, and lets it adopt their slots. Then the cut heals.
#
# Source: a trial on real nodes.
#
# Shows: the healthy majority gives up its log and its keys for the empty slots of that node.
#
# Must hold: a log with a majority is not dissolved for another one, and keeps its keys.

scenario: live log yields to a mistaken forget lost
version: 1
source: a trial on real nodes
shows: the healthy majority gives up its log and its keys for the empty slots of that node
holds: a log with a majority is not dissolved for another one, and keeps its keys
seed: 1
run: 24s
cluster:
  nodes: n1..n7
  shards: {a: n1, b: n2, c: n3}
  spares: n4..n7
  settings: {node-timeout: 500ms, coordination: raft}
timeline:
  - 0s: expect n1 answers SET b x -> OK
  - 500ms: isolate n3 for 19s
  - 1s: join n4 n5 as replica of a
  - 1s: join n6 n7 as replica of b
  - 6s: failover n4
  - 7s: failover n6
  - 8s: kill n1
  - 12s: kill n2
  - 16s: admin n3 CLUSTER FORGET-LOST n1 n2 ACCEPT-LOSS
  - 17s: adopt orphaned slots on n3
  - 23s: expect n4 answers GET b -> x
