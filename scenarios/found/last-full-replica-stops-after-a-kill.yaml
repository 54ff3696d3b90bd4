# The process of a primary dies while one replica lags. The other replica got SIGTERM before the election, and left at
# once with the last writes.
#
# Source: a review of the code.
#
# Shows: such a replica stays until it is elected and has handed over.
#
# Must hold: no acknowledged write is lost.

scenario: last full replica stops after a kill
version: 1
source: a review of the code
shows: such a replica stays until it is elected and has handed over
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 until 2s
timeline:
  - 1.5s: cut n1 -> n5
  - 2.1s: kill n1
  - 2.2s: stop n2 gracefully
finally:
  - no acknowledged write is lost
