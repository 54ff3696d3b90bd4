# n3 has handed over to n6. Then n3 and the only seed, n1, return without their disks.
#
# Source: a trial on real nodes.
#
# Shows: n3 takes the answer of the empty seed for the whole cluster, and serves beside n6.
#
# Must hold: n3 waits until the survivors have had time to reach it or the seed.

scenario: empty node hears only the empty seed
version: 1
source: a trial on real nodes
shows: n3 takes the answer of the empty seed for the whole cluster, and serves beside n6
holds: n3 waits until the survivors have had time to reach it or the seed
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  seeds: n1
  settings: {node-timeout: 1s}
workload:
  - kv: clients 2 asks any member rate 30/s keys uniform 20 preload 20 until 6s
timeline:
  - 1s: failover n6
  - 3s: kill n1 n3 losing disk restart after 50ms
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
