# An operator forgets a cut-off primary, and the two voters that have granted its lease. Two new nodes,
# which have run for a while, join meanwhile.
#
# Source: a directed search.
#
# Shows: the newcomers elect the replica while the lease stands.
#
# Must hold: a new voter elects nobody in the first node timeout after it has joined.

scenario: newcomers vote in place of forgotten voters
version: 1
source: a directed search
shows: the newcomers elect the replica while the lease stands
holds: a new voter elects nobody in the first node timeout after it has joined
seed: 1
run: 5s
cluster:
  nodes: n1..n5
  spares: n6 n7
  shards: {a: n1 n5, b: n2 n4, c: n3}
  settings: {node-timeout: 1s, voters: all}
workload:
  - kv: clients 1 rate 20/s keys uniform 40 preload 40 until 400ms
timeline:
  - 0s: isolate n6 for 2050ms
  - 0s: isolate n7 for 2050ms
  - 0s: join n6
  - 0s: join n7
  - 500ms: cut n2 <-> n1 n4 n6 n7
  - 2s: cut n2 <-> n3 n5
  - 2010ms: forget n2 on n1
  - 2040ms: forget n5 on n1
  - 2300ms: forget n3 on n1
  - 2400ms: failover n4 force
always:
  - at most one node serves writes of a slot
