# A replica is forgotten during its own planned failover.
#
# Source: a directed trial.
#
# Shows: FORGET answers OK, and the election undoes it.
#
# Must hold: the node stays forgotten.

scenario: forget of a candidate
version: 1
source: a directed trial
shows: FORGET answers OK, and the election undoes it
holds: the node stays forgotten
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 30ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: admin n2 CLUSTER FORGET n5
  - 3s: admin n5 CLUSTER FAILOVER
  - 15s: expect n2 answers CLUSTER INFO -> *known_nodes:4*
