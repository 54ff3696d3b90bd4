# The lww member n4 loses its data. The other member, n5, is forgotten behind a cut.
#
# Source: a directed trial.
#
# Shows: a forgotten member learns what the others have lost.
#
# Must hold: its ledger lists the key.

scenario: forgotten lww member of an emptied shard
version: 1
source: a directed trial
shows: a forgotten member learns what the others have lost
holds: its ledger lists the key
seed: 1
run: 32s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 4.89s: kill n4 losing data restart after 100ms
  - 4.89s: cut n4 <-> n5 for 4s
  - 7s: admin n4 CLUSTER FORGET n5
  - 30s: expect n5 answers CLUSTER LEDGER -> *b*
