# A replica wins behind a cut, and operators forget it and one of its electors.
#
# Source: a directed search.
#
# Shows: the few remaining voters renewed the lease of the old primary while the winner served.
#
# Must hold: at most one node serves writes of a slot.

scenario: electors are forgotten within a lease
version: 1
source: a directed search
shows: the few remaining voters renewed the lease of the old primary while the winner served
holds: at most one node serves writes of a slot
seed: 2866
run: 9928ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: async, voters: all, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 2504ms: cut n1 n5 <-> n2 n4 for 6228ms
  - 2517ms: cut n3 <-> n1 n5 for 1292ms
  - 2608ms: forget n4 on n1
  - 2886ms: power off n2 restart after 0s
  - 3664ms: admin n2 CLUSTER MIGRATION IMPORT 100 100
  - 3787ms: hold n3 <-> n2 n4 for 1074ms
  - 3808ms: power off n1 restart after 0s
  - 3812ms: power off n3 restart after 0s
  - 4429ms: forget n2 on n1
  - 4603ms: power off n4 restart after 0s
  - 4611ms: admin n2 CLUSTER MIGRATION IMPORT 100 100
  - 4866ms: cut n3 <-> n1 n5 for 1525ms
  - 6305ms: kill n2 restart after 0s
  - 6372ms: kill n3 restart after 0s
  - 6410ms: cut n3 <-> n2 n4 for 1337ms
  - 7428ms: admin n3 CLUSTER MIGRATION IMPORT 100 100
always:
  - at most one node serves writes of a slot
