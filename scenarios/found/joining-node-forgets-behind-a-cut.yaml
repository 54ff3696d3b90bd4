# A new node is cut off before it has entered the log, and is told to forget a primary.
#
# Source: a directed trial.
#
# Shows: only that primary obeys, and nobody replaces it.
#
# Must hold: the shard stays served.

scenario: joining node forgets behind a cut
version: 1
source: a directed trial
shows: only that primary obeys, and nobody replaces it
holds: the shard stays served
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  spares: n6
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 4.96s: join n6
  - 4.999s: isolate n6 for 1.5s
  - 5s: admin n6 CLUSTER FORGET n4
  - 20s: expect slots of shard a served
