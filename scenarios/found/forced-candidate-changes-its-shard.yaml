# A replica gets CLUSTER FAILOVER FORCE, and is then told to follow another shard. The election
# outlasts the wait of that command.
#
# Source: a directed trial.
#
# Shows: it is elected in the other shard.
#
# Must hold: the other shard keeps its primary and its key.

scenario: forced candidate changes its shard
version: 1
source: a directed trial
shows: it is elected in the other shard
holds: the other shard keeps its primary and its key
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  settings: {node-timeout: 5s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n1 answers SET f 1
  - 2.9s: latency n1 <-> n5 150ms
  - 3s: cut n5 -> n1 n2 n3 for 2.09s
  - 3s: admin n5 CLUSTER FAILOVER FORCE
  - 3.1s: admin n5 CLUSTER REPLICATE n1
  - 14s: expect n1 answers GET f -> 1
