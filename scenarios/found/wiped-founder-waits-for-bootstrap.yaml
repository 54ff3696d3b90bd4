# The only node with slots in its file is also the only seed. It loses its disk behind a cut, while its
# replicas elect a successor.
#
# Source: a directed search.
#
# Shows: with automatic bootstrap it founds a second log, and serves all slots without their keys.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped founder waits for bootstrap
version: 1
source: a directed search
shows: with automatic bootstrap it founds a second log, and serves all slots without their keys
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1..n3}
  seeds: n1
  settings: {node-timeout: 1s, coordination: raft, bootstrap: manual}
workload:
  - old: clients 1 rate 10/s keys uniform 20 preload 20 mix get 1
timeline:
  - 1s: isolate n1 for 5s
  - 1s: kill n1 losing disk restart after 0s
always:
  - at most one node serves writes of a slot
finally:
  - keys lost of old = 0
  - replicas converge
