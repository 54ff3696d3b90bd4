# In a Raft cluster of two nodes, an operator resets the former primary just after a failover.
#
# Source: a trial on real nodes.
#
# Shows: that node still has the only vote, which follows the primary a moment later.
#
# Must hold: the reset waits for that, and the new primary serves.

scenario: reset just after a failover
version: 1
source: a trial on real nodes
shows: the former primary is reset while it has the only vote
holds: the new primary keeps serving
seed: 1..10
run: 10s

cluster:
  nodes: n1..n2
  shards: {a: n1 n2}
  settings: {node-timeout: 2s, coordination: raft}

timeline:
  - 1s: expect n1 answers SET k 1 -> OK
  - 2s: failover n2
  - 2009ms: admin n1 CLUSTER RESET
  - 9s: expect n2 answers INCR k -> 2
