# A primary dies while the nodes of a new cluster still wait for the survivors of an earlier one.
#
# Source: a test on real nodes.
#
# Shows: the voters take each other for a running cluster, and elect nobody for a node timeout.
#
# Must hold: the replica is elected when the wait ends.
#
# With `coordination: raft` the result differs: the primary dies before the log is founded, and the
# founding waits for every member.

scenario: primary dies while the new cluster listens
version: 1
source: a test on real nodes
shows: the voters take each other for a running cluster, and elect nobody for a node timeout
holds: the replica is elected when the wait ends
seed: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  seeds: n1
  formed: no
  settings: {node-timeout: 8s}
timeline:
  - 1500ms: kill n1
eventually:
  - within 5500ms of 0s: n4 is primary
