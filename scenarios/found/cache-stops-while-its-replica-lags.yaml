# A cache gets SIGTERM while its replica lags by many seconds. A cache may lose writes, so it waits only for a node
# timeout.
#
# Source: a review of the code.
#
# Shows: a stopping cache prefers a short outage.
#
# Must hold: the shard is unserved for 3 s at most.

scenario: cache stops while its replica lags
version: 1
source: a review of the code
shows: a stopping cache prefers a short outage
holds: the shard is unserved for 3 s at most
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, replication: cache}
workload:
  - log: clients 2 rate 40/s keys unique only slots 0..99 mix set 1 value 2kB until 12s
timeline:
  - 0s: bandwidth n1 -> n2 100kbit
  - 3s: stop n1 gracefully
finally:
  - unavailable time of log <= 3s
