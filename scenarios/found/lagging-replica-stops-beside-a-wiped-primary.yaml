# A primary restarts without its data. A lagging replica gets SIGTERM while the fuller one is paused. The stopping
# replica accepted the primary's offer, and the last writes were lost.
#
# Source: a review of the code.
#
# Shows: a stopping replica accepts an offer only when all other replicas have answered.
#
# Must hold: no acknowledged write is lost.

scenario: lagging replica stops beside a wiped primary
version: 1
source: a review of the code
shows: a stopping replica accepts an offer only when all other replicas have answered
holds: no acknowledged write is lost
seed: 1
run: 45s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 3s}
workload:
  - log: clients 2 keys unique only slots 0..99 mix set 1 rate 100/s until 4900ms
timeline:
  - 4.7s: cut n1 -> n2 for 500ms
  - 4.99s: pause n3 for 2s
  - 5s: kill n1 losing data restart after 100ms
  - 5.1s: stop n2 gracefully
finally:
  - slots of shard a served
  - no acknowledged write is lost
