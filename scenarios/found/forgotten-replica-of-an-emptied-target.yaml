# The target of a move loses an imported key. Its replica n7 is forgotten behind a cut.
#
# Source: a directed trial.
#
# Shows: a forgotten replica has the last copy of a moved key.
#
# Must hold: its ledger lists the key.

scenario: forgotten replica of an emptied target
version: 1
source: a directed trial
shows: a forgotten replica has the last copy of a moved key
holds: its ledger lists the key
seed: 1
run: 32s
cluster:
  nodes: n1..n5
  spares: n6 n7
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 0.2s: join n6
  - 0.2s: join n7
  - 1.2s: admin n7 CLUSTER REPLICATE n6
  - 2s: expect n4 answers SET b 1
  - 2.1s: admin n6 CLUSTER SETSLOT 3300 IMPORTING n4
  - 2.3s: admin n4 CLUSTER SETSLOT 3300 MIGRATING n6
  - 2.6s: admin n4 MIGRATE 10.0.0.6 6379 b 0 1000
  - 4.5s: kill n6 losing data restart after 100ms
  - 4.5s: cut n6 <-> n7 for 2s
  - 5s: admin n2 CLUSTER FORGET n7
  - 9s: admin n4 CLUSTER SETSLOT 3300 STABLE
  - 30s: expect n7 answers CLUSTER LEDGER -> *b*
