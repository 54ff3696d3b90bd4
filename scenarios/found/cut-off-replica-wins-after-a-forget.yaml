# A primary is forgotten while one of its two replicas is cut off from it. The voters took a forgotten primary for one
# that had long been silent, and so did not prefer the replica with all writes.
#
# Source: a review of the code.
#
# Shows: voters prefer the newest copy also after a FORGET.
#
# Must hold: no acknowledged write is lost.

scenario: cut off replica wins after a forget
version: 1
source: a review of the code
shows: voters prefer the newest copy also after a FORGET
holds: no acknowledged write is lost
seed: 1
run: 14s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 100B
timeline:
  - 1s: cut n1 <-> n5
  - 5s: forget n1 on n3
finally:
  - no command is refused
  - no acknowledged write is lost
