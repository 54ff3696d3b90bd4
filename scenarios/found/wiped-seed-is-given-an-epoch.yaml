# n1 is the only seed. It returns without its disk behind a cut, and a script that sets up new nodes
# gives it a large epoch.
#
# Source: orrery hunt --mistakes.
#
# Shows: the empty node outranks its replica, which drops all keys.
#
# Must hold: a node with seeds and configured slots refuses SET-CONFIG-EPOCH.

scenario: wiped seed is given an epoch
version: 1
source: orrery hunt --mistakes
shows: the empty node outranks its replica, which drops all keys
holds: a node with seeds and configured slots refuses SET-CONFIG-EPOCH
seed: 1
run: 8s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  seeds: n1
  settings: {node-timeout: 500ms}
workload:
  - old: clients 1 rate 1/s keys uniform 30 preload 30 mix get 1
timeline:
  - 1s: isolate n1 for 2s
  - 1s: kill n1 losing disk restart after 0s
  - 2s: expect n1 answers CLUSTER SET-CONFIG-EPOCH 50 -> ERR
finally:
  - keys lost of old = 0
