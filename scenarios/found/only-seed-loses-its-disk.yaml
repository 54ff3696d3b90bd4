# n1 owns all slots, and is the only seed of all nodes, also of itself. It returns without its disk
# after a failover, and a new node has been waiting for it.
#
# Source: orrery hunt --mistakes.
#
# Shows: a node without other seeds serves at once, beside its successor.
#
# Must hold: it waits until the other members have had time to reach it.

scenario: only seed loses its disk
version: 1
source: orrery hunt --mistakes
shows: a node without other seeds serves at once, beside its successor
holds: it waits until the other members have had time to reach it
seed: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1..n3}
  spares: n4
  seeds: n1
  settings: {node-timeout: 500ms, voters: all}
workload:
  - kv: clients 2 rate 30/s keys uniform 20 preload 20 until 4s
timeline:
  - 1s: kill n1 losing disk restart after 1.4s
  - 1.1s: join n4 as replica of shard a
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - all slots served
  - replicas converge
