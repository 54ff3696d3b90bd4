# A primary dies whose two replicas have the same data. One has `failover: no`, but the other one ranked itself behind
# it, and waited for `rank-delay`.
#
# Source: a review of the code.
#
# Shows: a replica that cannot stand has no rank.
#
# Must hold: the failover takes half a second at most.

scenario: backup replica delays a failover
version: 1
source: a review of the code
shows: a replica that cannot stand has no rank
holds: the failover takes half a second at most
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {n2: {failover: no}}
workload:
  - log: clients 1 rate 20/s keys unique only slots 0..99 mix set 1 value 100B until 10s
timeline:
  - 7s +-1500ms: kill n1
finally:
  - failover time <= 500ms
