# Two empty primaries are told at the same moment to replicate each other.
#
# Source: a trial on real nodes.
#
# Shows: each still sees the other as a primary.
#
# Must hold: the Raft log refuses the second command. A node that is reset does not make the judge
# miss a shard that has given all its slots away.

scenario: two nodes replicate each other
version: 1
source: a trial on real nodes
shows: two crossing CLUSTER REPLICATE
holds: one of the nodes stays a primary
seed: 1..10
run: 12s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3, d: n4}
  settings: {node-timeout: 1s, coordination: raft}

timeline:
  - 1s: rebalance slots 4096..16383 to n1 strategy immediate concurrent 16384
  - 4s: admin n2 CLUSTER REPLICATE n3
  - 4s: admin n3 CLUSTER REPLICATE n2
  - 7s: expect n1 answers CLUSTER NODES -> *master*master*master*
  - 8s: admin n4 CLUSTER RESET HARD

finally:
  - all slots served
