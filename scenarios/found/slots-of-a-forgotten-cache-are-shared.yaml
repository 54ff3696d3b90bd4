# An operator forgets a cut-off cache, and the others share out its slots.
#
# Source: a directed search.
#
# Shows: the voters ignored the lease of the forgotten primary.
#
# Must hold: at most one node serves writes of a slot.

scenario: slots of a forgotten cache are shared
version: 1
source: a directed search
shows: the voters ignored the lease of the forgotten primary
holds: at most one node serves writes of a slot
seed: 14598
run: 9466ms
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n4, c: n3 n5}
  settings: {coordination: epoch-vote, replication: cache, voters: all, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 2500ms: cut n1 n5 <-> n2 n4 for 4966ms
  - 2500ms: cut n3 <-> n1 n5 for 884ms
  - 2500ms: power off n3 restart after 0s
  - 3065ms: forget n2 on n1
  - 3294ms: forget n4 on n1
  - 3384ms: cut n3 <-> n2 n4 for 1872ms
  - 3384ms: power off n3 restart after 0s
  - 5256ms: cut n3 <-> n1 n5 for 1210ms
  - 5256ms: failover n5
always:
  - at most one node serves writes of a slot
