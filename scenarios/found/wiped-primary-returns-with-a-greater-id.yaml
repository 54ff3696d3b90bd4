# The primary of three voters loses its disk, and returns with its old file. Its new id is greater than
# the old one, so the replicas keep to the old id.
#
# Source: a directed search.
#
# Shows: the new node takes itself for the primary and denies its vote, which the replicas now need.
#
# Must hold: a replica takes over without an operator.

scenario: wiped primary returns with a greater id
version: 1
source: a directed search
shows: the new node takes itself for the primary and denies its vote, which the replicas now need
holds: a replica takes over without an operator
seed: 1
run: 8s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 1s, voters: all}
workload:
  - old: clients 1 rate 10/s keys uniform 20 preload 20 mix get 1
timeline:
  - 2s: kill n1 losing id  restart after 300ms
eventually:
  - within 6s of 0s: all slots served
finally:
  - keys lost of old = 0
