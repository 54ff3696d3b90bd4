# A member of an `lww` shard gets SIGTERM while the other member lags behind a slow link. It waited only for the node
# timeout of half a second, and took its last writes with it.
#
# Source: orrery hunt.
#
# Shows: a stopping member waits up to 5 s for a lagging one.
#
# Must hold: no acknowledged write is lost.

scenario: lww member stops while its mate lags
version: 1
source: orrery hunt
shows: a stopping member waits up to 5 s for a lagging one
holds: no acknowledged write is lost
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, replication: lww}
workload:
  - log: clients 1 pinned to n1 rate 40/s keys unique only slots 0..99 mix set 1 value 100kB until 4s
timeline:
  - 0s: bandwidth n1 -> n2 1Mbit for 4s
  - 2s: stop n1 gracefully
  - 8s: forget n1 on n2
finally:
  - no acknowledged write is lost
