# The only node of a shard is forgotten while a replica joins it. It is met again later.
#
# Source: a directed trial.
#
# Shows: the empty replica takes over, and the returning node drops the only copy.
#
# Must hold: the shard waits, and gets its key back.

scenario: new replica of a forgotten primary
version: 1
source: a directed trial
shows: the empty replica takes over, and the returning node drops the only copy
holds: the shard waits, and gets its key back
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 30ms
timeline:
  - 2s: expect n1 answers SET f 1
  - 3s: admin n3 CLUSTER FORGET n1
  - 3.04s: admin n5 CLUSTER REPLICATE n1
  - 8s: meet n1 via n2
  - 15s: expect n1 answers READONLY, GET f -> 1
