# A partition without a majority ends, and the voters exchange their old suspicions.
#
# Source: a routine run of the hunt.
#
# Shows: replicas took over from primaries that served again, and the last writes were lost.
#
# Must hold: a replica that has just reached a majority lets its primary refute the verdict.

scenario: raft partition ends without a failover
version: 1
source: a routine run of the hunt
shows: suspicions from before the end of a partition
holds: no replica takes over
seed: 9
run: 9s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency lognormal 500us p99 3ms
workload:
  - log: clients 4 rate 100/s keys unique mix set 1 from 5s until 8s
timeline:
  - 2s: partition n1 n4 | n2 n5 | n3 n6  for 4s
finally:
  - no promotion
  - acknowledged writes lost = 0
