# A primary is forgotten while one of its two replicas lags. The command passed, because the other replica had all
# writes. Both then waited for the lease to end, and the one that lagged could win.
#
# Source: a review of the code.
#
# Shows: FORGET of a primary is refused while a replica that could win lags.
#
# Must hold: no acknowledged write is lost.

scenario: primary is forgotten while a replica lags
version: 1
source: a review of the code
shows: FORGET of a primary is refused while a replica that could win lags
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 500ms}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 20kB until 2s
timeline:
  - 0s: bandwidth n1 -> n5 3Mbit for 5s
  - 2s: forget n1 on n3
finally:
  - no acknowledged write is lost
