# One replica is paused and counts as failed. The primary is killed, and the other replica gets SIGTERM. It stopped at
# once, and the paused replica was elected a moment later without the last writes.
#
# Source: a trial on real nodes.
#
# Shows: a stopping replica also waits for a failed member whose process may still run.
#
# Must hold: no acknowledged write is lost.

scenario: last full replica stops while the other is failed
version: 1
source: a trial on real nodes
shows: a stopping replica also waits for a failed member whose process may still run
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 1s}
workload:
  - log: clients 2 rate 40/s keys unique only slots 0..99 mix set 1 value 20B wait 1 for 200ms timeout 500ms from 1s until 4900ms
timeline:
  - 2s: pause n3 for 3500ms
  - 2s: cut n1 -> n3 for 4s
  - 5s: kill n1 restart after 10s
  - 5010ms: stop n2 gracefully restart after 8s
finally:
  - no acknowledged write is lost
