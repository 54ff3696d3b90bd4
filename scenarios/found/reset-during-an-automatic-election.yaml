# A replica gets CLUSTER RESET while the log decides on its bid.
#
# Source: a directed trial.
#
# Shows: the log elects the node that has left, and the shard stays unserved.
#
# Must hold: the shard is served.

scenario: reset during an automatic election
version: 1
source: a directed trial
shows: the log elects the node that has left, and the shard stays unserved
holds: the shard is served
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 4.55s: kill n4 restart after 2s
  - 5s: admin n5 CLUSTER RESET
  - 20s: expect slots of shard a served
