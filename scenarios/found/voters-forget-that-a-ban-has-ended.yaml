# Keys move while a forgotten replica is cut off. Its ban ends, its primary dies, and the voters
# restart.
#
# Source: the mutation of a scenario.
#
# Shows: the replica was elected without the moved keys.
#
# Must hold: no key is lost.

scenario: voters forget that a ban has ended
version: 1
source: the mutation of a scenario
shows: the replica was elected without the moved keys
holds: no key is lost
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, forget: 2s}
workload:
  - kv: clients 1 rate 10/s keys uniform 20 only slots 6000..6003
timeline:
  - 1s: isolate n2 for 4s
  - 1s: forget n2 on n3
  - 1s: rebalance slots 6000..6003 to n1 strategy immediate
  - 2s: kill n1 restart after 10s
  - 5s: power off n3 n4 restart after 0s
always:
  - the data model explains every answer and the final data
