# CLUSTER DELSLOTS at a replica names a slot of its own shard and one of a forgotten shard.
#
# Source: a directed trial.
#
# Shows: the replica answers OK, and frees neither.
#
# Must hold: it frees the forgotten shard's slot, and leaves its own.
#
# With `coordination: raft` the result differs: the log refuses the whole command.

scenario: delslots at a replica frees dead slots
version: 1
source: a directed trial
shows: the replica answers OK, and frees neither
holds: it frees the forgotten shard's slot, and leaves its own
seed: 1
run: 10s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: kill n2
  - 5s: forget n2 on n1
  - 7s: admin n5 CLUSTER DELSLOTS 3300 3301
  - 8s: expect n1 answers CLUSTER ADDSLOTS 3301 -> OK
  - 9s: expect n4 answers SET {b}k 1
