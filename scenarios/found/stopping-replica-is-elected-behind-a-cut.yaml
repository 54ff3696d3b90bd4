# A primary dies as one replica gets SIGTERM, and that replica cannot reach the other one. It was elected, took new
# writes, and left with them.
#
# Source: a review of the code.
#
# Shows: a replica that is elected while it stops takes no writes.
#
# Must hold: no acknowledged write is lost, and the shard is served.

scenario: stopping replica is elected behind a cut
version: 1
source: a review of the code
shows: a replica that is elected while it stops takes no writes
holds: no acknowledged write is lost, and the shard is served
seed: 2
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 2s}
workload:
  - log: clients 4 rate 400/s keys unique only slots 0..99 mix set 1 until 8s
timeline:
  - 3s: kill n1 as crash
  - 3s: cut n2 <-> n5 for 3s
  - 3s: stop n2 gracefully
finally:
  - no acknowledged write is lost
  - no command is refused
eventually:
  - within 12s of crash: slots of shard a served
