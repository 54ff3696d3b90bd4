# A primary has lost its data, and an operator forgets the replica that has the only copy.
#
# Source: a directed trial.
#
# Shows: no ledger names the keys.
#
# Must hold: the replica lists them.

scenario: replica of an emptied primary is forgotten
version: 1
source: a directed trial
shows: no ledger names the keys
holds: the replica lists them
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
  - 3s: kill n4 losing data restart after 100ms
  - 3.14s: admin n2 CLUSTER FORGET n5
  - 20s: expect n5 answers CLUSTER LEDGER -> b*
