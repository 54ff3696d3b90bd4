# A replica has fallen out of a small backlog several times, and pauses before it asks for another full copy. Its
# primary gets SIGTERM meanwhile. It sent no copy, and its last writes were lost.
#
# Source: a directed trial.
#
# Shows: a stopping primary sends a full copy at once.
#
# Must hold: no acknowledged write is lost.

scenario: primary stops while its replica delays a full copy
version: 1
source: a directed trial
shows: a stopping primary sends a full copy at once
holds: no acknowledged write is lost
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, backlog-size: 16KiB, sync-window-size: 32KiB}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 5kB until 8s
timeline:
  - 1s..7s/1.5s: pause n2 for 600ms
  - 7.7s: stop n1 gracefully
finally:
  - no acknowledged write is lost
