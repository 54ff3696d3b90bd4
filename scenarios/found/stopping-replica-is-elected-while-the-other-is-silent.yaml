# The primary is killed, and the replica with the last writes gets SIGTERM while the other one is paused for longer
# than it can wait. If the stopping replica does not take over, the paused one is later elected without those writes.
#
# Source: a review of the code.
#
# Shows: the shard waits for the stopped replica.
#
# Must hold: no acknowledged write is lost.

scenario: stopping replica is elected while the other is silent
version: 1
source: a review of the code
shows: the shard waits for the stopped replica
holds: no acknowledged write is lost
seed: 1
run: 45s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 1s}
workload:
  - log: clients 2 keys unique only slots 0..99 mix set 1 rate 100/s until 5s
timeline:
  - 4.5s: pause n3 for 7s
  - 4.5s: cut n1 -> n3 for 7s
  - 5s: kill n1
  - 5.1s: stop n2 gracefully restart after 25s
finally:
  - slots of shard a served
  - no acknowledged write is lost
