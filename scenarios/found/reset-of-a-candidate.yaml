# A replica gets CLUSTER RESET during its own planned failover.
#
# Source: a directed trial.
#
# Shows: the log elects the node that has left, and the shard stays unserved.
#
# Must hold: the shard is served.

scenario: reset of a candidate
version: 1
source: a directed trial
shows: the log elects the node that has left, and the shard stays unserved
holds: the shard is served
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: admin n5 CLUSTER FAILOVER
  - 3.08s: admin n5 CLUSTER RESET
  - 15s: expect n4 answers READONLY, GET b -> 1
  - 15s: expect slots of shard a served
