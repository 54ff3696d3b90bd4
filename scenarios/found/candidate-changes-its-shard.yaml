# A replica asks for votes, because its primary stops, and is then told to follow another shard.
#
# Source: a directed trial.
#
# Shows: it is elected in the other shard, without any data.
#
# Must hold: the other shard keeps its key.

scenario: candidate changes its shard
version: 1
source: a directed trial
shows: it is elected in the other shard, without any data
holds: the other shard keeps its key
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n1 answers SET f 1
  - 2.9s: latency n1 <-> n5 150ms
  - 3s: stop n4 gracefully restart after 500ms
  - 3.05s: admin n5 CLUSTER REPLICATE n1
  - 15s: expect n1 answers READONLY, GET f -> 1
