# One of two replicas joins another shard, and then the primary gets SIGTERM. It offered its shard to the node that
# had left, and did not wait for the other one.
#
# Source: a review of the code.
#
# Shows: a stopping primary counts only the members of its shard.
#
# Must hold: no acknowledged write is lost.

scenario: primary stops after a replica has changed its shard
version: 1
source: a review of the code
shows: a stopping primary counts only the members of its shard
holds: no acknowledged write is lost
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n5, b: n3, c: n4}
  settings: {node-timeout: 1s}
workload:
  - log: clients 1 rate 40/s keys unique only slots 0..99 mix set 1 value 50kB until 1.8s
timeline:
  - 0s: bandwidth n1 -> n5 2Mbit for 4s
  - 2s: admin n2 CLUSTER REPLICATE n4
  - 2.1s: stop n1 gracefully
  - 8s: forget n1 on n4
finally:
  - no acknowledged write is lost
