# Keys move while a replica is forgotten. It is cut off for its whole ban, and its primary dies.
#
# Source: orrery hunt.
#
# Shows: nobody told the replica that it had been forgotten. It was elected, and lost the moved
# keys.
#
# Must hold: the replica is not elected before it has caught up.

scenario: forgotten replica misses its ban
version: 1
source: orrery hunt
shows: a replica loses moved keys after its ban
holds: no key is lost
seed: 1..5
run: 25s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 2s, forget: 2s}

workload:
  - kv: clients 1 rate 50/s keys uniform 20 only slots 6000..6003

timeline:
  - 5s:   isolate n2 for 4s
  - 5s:   forget n2 on n3
  - 5.1s: rebalance slots 6000..6003 to n1 strategy immediate
  - 6s:   kill n1 restart after 10s

always:
  - the data model explains every answer and the final data
