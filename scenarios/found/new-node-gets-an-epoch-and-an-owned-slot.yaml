# A new node gets the commands that create a cluster before it has reached its seeds.
#
# Source: a directed trial.
#
# Shows: its claim wins, and the owner drops its keys.
#
# Must hold: the owner keeps the slot.

scenario: new node gets an epoch and an owned slot
version: 1
source: a directed trial
shows: its claim wins, and the owner drops its keys
holds: the owner keeps the slot
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  spares: n6
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: join n6
  - 3s: isolate n6 for 4s
  - 5s: admin n6 CLUSTER SET-CONFIG-EPOCH 5
  - 5.1s: admin n6 CLUSTER ADDSLOTS 3300
  - 20s: expect n4 answers READONLY, GET b -> 1
