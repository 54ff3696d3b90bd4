# A primary loses power for good. An operator forgot its only replica before the cluster had noticed that, and so gave
# up the data of the shard.
#
# Source: a review of the code.
#
# Shows: the FORGET of a replica needs a fresh answer of another copy.
#
# Must hold: no acknowledged write is lost.

scenario: replica of a silent primary is forgotten
version: 1
source: a review of the code
shows: the FORGET of a replica needs a fresh answer of another copy
holds: no acknowledged write is lost
seed: 1
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 5s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 2.5s: power off n1
  - 3s: forget n2 on n3
finally:
  - no acknowledged write is lost
