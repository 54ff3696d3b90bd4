# A primary gets SIGTERM while it cannot reach its replica. It must not wait for that replica as it would for one that
# lags, because its shard is not served meanwhile.
#
# Source: a review of the code.
#
# Shows: a stopping primary waits only a node timeout for a silent replica.
#
# Must hold: the failover takes 2 s at most.

scenario: primary stops behind a cut from its replica
version: 1
source: a review of the code
shows: a stopping primary waits only a node timeout for a silent replica
holds: the failover takes 2 s at most
seed: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s}
workload:
  - log: clients 2  rate 200/s keys unique only slots 0..99 mix set 1 value 200B until 9s
timeline:
  - 1900ms: cut n1 <-> n2
  - 2s: stop n1 gracefully
finally:
  - failover time <= 2s
