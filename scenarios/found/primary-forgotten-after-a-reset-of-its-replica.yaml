# The only replica of an idle shard is reset, and its primary is to be forgotten before anybody
# suspects the replica.
#
# Source: a directed trial.
#
# Shows: an old acknowledgement counted, and the last copy left unlisted.
#
# Must hold: FORGET is refused, and the key stays.

scenario: primary forgotten after a reset of its replica
version: 1
source: a directed trial
shows: an old acknowledgement counted, and the last copy left unlisted
holds: FORGET is refused, and the key stays
seed: 1
run: 15s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings: {coordination: raft, node-timeout: 5s}
timeline:
  - 1s: expect n1 answers SET {b}kept 1
  - 3s: admin n2 CLUSTER RESET
  - 5s: forget n1 on n3
  - 14s: expect n1 answers GET {b}kept -> 1
