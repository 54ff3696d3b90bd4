# A primary is forgotten while a replica with `failover: no` lags. That replica cannot be elected, so it must not hold
# up the command.
#
# Source: a review of the code.
#
# Shows: only a replica that could win holds up FORGET.
#
# Must hold: the command passes, and no write is lost.

scenario: primary is forgotten while a backup replica lags
version: 1
source: a review of the code
shows: only a replica that could win holds up FORGET
holds: the command passes, and no write is lost
seed: 1
run: 60s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 15s, n5: {failover: no}}
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 2kB
timeline:
  - 0s: bandwidth n1 -> n5 100kbit
  - 10s..40s/10s: forget n1 on n3
finally:
  - no command is refused
  - no acknowledged write is lost
  - promotions >= 1
