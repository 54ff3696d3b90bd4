# Operators forget a cut-off primary, and then another voter that has granted its lease.
#
# Source: a directed search.
#
# Shows: the few remaining voters elected a successor while that lease stood.
#
# Must hold: at most one node serves writes of a slot.

scenario: two voters are forgotten within a lease
version: 1
source: a directed search
shows: the few remaining voters elected a successor while that lease stood
holds: at most one node serves writes of a slot
seed: 5929
run: 10728ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: async, voters: all, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 2500ms: cut n1 n5 <-> n2 n4 for 6228ms
  - 2500ms: cut n3 <-> n1 n5 for 1292ms
  - 2604ms: forget n4 on n1
  - 3658ms: admin n2 CLUSTER MIGRATION IMPORT 100 100
  - 3792ms: hold n3 <-> n2 n4 for 1074ms
  - 3792ms: power off n3 restart after 0s
  - 4432ms: forget n2 on n1
  - 4595ms: admin n2 CLUSTER MIGRATION IMPORT 100 100
  - 4866ms: cut n3 <-> n1 n5 for 1525ms
  - 6305ms: kill n2 restart after 0s
  - 6391ms: cut n3 <-> n2 n4 for 1337ms
  - 6391ms: kill n3 restart after 0s
  - 7411ms: admin n3 CLUSTER MIGRATION IMPORT 100 100
always:
  - at most one node serves writes of a slot
