# The process of a primary dies while one replica lags. The other replica got SIGTERM before it had noticed that, and
# left at once with the last writes.
#
# Source: a trial on real nodes.
#
# Shows: a stopping replica probes the other members of its shard first.
#
# Must hold: no acknowledged write is lost.

scenario: last full replica stops as its primary dies
version: 1
source: a trial on real nodes
shows: a stopping replica probes the other members of its shard first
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
  - 2.1s: stop n2 gracefully
finally:
  - no acknowledged write is lost
