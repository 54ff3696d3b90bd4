# An operator forgets a cut-off primary, and the three voters that have granted its lease. Its replica
# restarts, and is told to take over.
#
# Source: a directed search.
#
# Shows: the new process counts only the remaining voters, and is elected while the lease stands.
#
# Must hold: at most one node serves writes of a slot.

scenario: candidate restarts after voters were forgotten
version: 1
source: a directed search
shows: the new process counts only the remaining voters, and is elected while the lease stands
holds: at most one node serves writes of a slot
seed: 1
run: 5s
cluster:
  nodes: n1..n7
  shards: {a: n1 n5 n6, b: n2 n4, c: n3 n7}
  settings: {node-timeout: 1s, voters: all}
workload:
  - kv: clients 1 rate 20/s keys uniform 40 preload 40 until 400ms
timeline:
  - 500ms: cut n2 <-> n1 n3 n4
  - 2s: cut n2 <-> n5 n6 n7
  - 2010ms: forget n2 on n1
  - 2040ms: forget n5 on n1
  - 2070ms: forget n6 on n1
  - 2100ms: forget n7 on n1
  - 2350ms: kill n4 restart after 0s
  - 2400ms: failover n4 force
always:
  - at most one node serves writes of a slot
