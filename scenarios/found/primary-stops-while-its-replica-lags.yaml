# A primary gets SIGTERM while its only replica lags behind a slow link. It waited only for the node timeout of half a
# second, and its last writes were lost.
#
# Source: orrery hunt.
#
# Shows: a stopping primary waits up to 5 s for a lagging replica.
#
# Must hold: no acknowledged write is lost.

scenario: primary stops while its replica lags
version: 1
source: orrery hunt
shows: a stopping primary waits up to 5 s for a lagging replica
holds: no acknowledged write is lost
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 20kB until 4s
timeline:
  - 0s: bandwidth n1 -> n2 4Mbit
  - 2s: stop n1 gracefully
finally:
  - no acknowledged write is lost
