# A primary loses its disk, and returns at once with its old file. Its new id is smaller than the old
# one, so it wins the tie in the first epoch.
#
# Source: a trial on real nodes.
#
# Shows: the replica takes the old id for a silent replica with newer data, and waits until an operator
# forgets it.
#
# Must hold: the replica takes over without an operator.

scenario: wiped primary returns with a smaller id
version: 1
source: a trial on real nodes
shows: the replica takes the old id for a silent replica with newer data, and waits until an operator forgets it
holds: the replica takes over without an operator
seed: 7
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s}
workload:
  - old: clients 1 rate 10/s keys uniform 20 preload 20 mix get 1
timeline:
  - 2s: kill n2 losing id  restart after 30ms
eventually:
  - within 6s of 0s: all slots served
