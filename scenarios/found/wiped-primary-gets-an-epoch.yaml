# A primary starts without its disk, and gets SET-CONFIG-EPOCH before its first contact.
#
# Source: a directed trial.
#
# Shows: it overwrites its replica.
#
# Must hold: the replica keeps the key.

scenario: wiped primary gets an epoch
version: 1
source: a directed trial
shows: it overwrites its replica
holds: the replica keeps the key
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
  - 3s: kill n4 losing disk restart after 100ms
  - 3.11s: admin n4 CLUSTER SET-CONFIG-EPOCH 1
  - 20s: expect n5 answers READONLY, GET b -> 1
