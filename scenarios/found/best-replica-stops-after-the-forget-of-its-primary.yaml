# A primary is forgotten while one of its two replicas lags. The other one got SIGTERM before the election, and took
# the only complete copy with it.
#
# Source: a review of the code.
#
# Shows: FORGET of a primary waits for all replicas that could win.
#
# Must hold: no acknowledged write is lost.

scenario: best replica stops after the forget of its primary
version: 1
source: a review of the code
shows: FORGET of a primary waits for all replicas that could win
holds: no acknowledged write is lost
seed: 1
run: 14s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 1s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 20kB until 2s
timeline:
  - 0s: bandwidth n1 -> n5 3Mbit for 5s
  - 2s: forget n1 on n3
  - 3.3s: stop n2 gracefully
finally:
  - no acknowledged write is lost
