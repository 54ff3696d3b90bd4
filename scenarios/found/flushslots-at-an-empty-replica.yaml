# A replica gets CLUSTER FLUSHSLOTS before its first copy has arrived.
#
# Source: a directed trial.
#
# Shows: its primary loses all slots.
#
# Must hold: the primary goes on serving.

scenario: flushslots at an empty replica
version: 1
source: a directed trial
shows: its primary loses all slots
holds: the primary goes on serving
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
  - 3s: admin n5 CLUSTER REPLICATE n1
  - 3.01s: admin n5 CLUSTER FLUSHSLOTS
  - 15s: expect n1 answers GET f -> 1
