# A primary restarts without its data, and the replica with the last writes gets SIGTERM. That replica stopped as soon
# as the primary answered, and a lagging replica took over.
#
# Source: a review of the code.
#
# Shows: a stopping replica takes over from a primary that has lost data, and hands over again.
#
# Must hold: no acknowledged write is lost.

scenario: fullest replica stops beside a wiped primary
version: 1
source: a review of the code
shows: a stopping replica takes over from a primary that has lost data, and hands over again
holds: no acknowledged write is lost
seed: 6
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 3s}
workload:
  - log: clients 2 rate 100/s keys unique only slots 0..99 mix set 1 value 20B timeout 500ms from 1s until 5s
timeline:
  - 4700ms: cut n1 -> n3 for 600ms
  - 5s: kill n1 losing data restart after 100ms as crash
  - 5.1s: stop n2 gracefully restart after 3s
finally:
  - no acknowledged write is lost
