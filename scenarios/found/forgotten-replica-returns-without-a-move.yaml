# Keys move while a replica is forgotten. Its primary dies, and an operator brings it back.
#
# Source: orrery hunt.
#
# Shows: the replica took its data for recent, was elected, and lost the moved keys.
#
# Must hold: the replica is not elected before it has caught up.

scenario: forgotten replica returns without a move
version: 1
source: orrery hunt
shows: a readmitted replica loses moved keys
holds: no key is lost
seed: 1..5
run: 25s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 2s, forget: 1h}

workload:
  - kv: clients 1 rate 50/s keys uniform 20 only slots 6000..6003

timeline:
  - 5s:   isolate n2 for 2s
  - 5s:   forget n2 on n3
  - 5.1s: rebalance slots 6000..6003 to n1 strategy immediate
  - 6s:   kill n1 restart after 10s
  - 9s: meet n2 via n3

always:
  - the data model explains every answer and the final data
