# The source of a move forgets its target, and then gets a MIGRATE to that address.
#
# Source: a directed trial.
#
# Shows: the source takes the target for a server outside the cluster, and gives it the key.
#
# Must hold: the key stays at the source.

scenario: migrate to a forgotten target
version: 1
source: a directed trial
shows: the source takes the target for a server outside the cluster, and gives it the key
holds: the key stays at the source
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3, d: n4}
  slots: {a: 0..5000, b: 5001..9000, c: 9001..16383}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 1s: expect n1 answers SET {b}old 1
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.4s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 3s: admin n1 CLUSTER FORGET n4
  - 3.002s: admin n1 MIGRATE 10.0.0.4 7000 {b}old 0 5000
  - 9s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 11s: expect n1 answers GET {b}old -> 1
finally:
  - all slots served
