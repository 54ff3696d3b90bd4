# A power cut takes a write from n4. Its replica n5 has that write, and is forgotten behind a cut.
#
# Source: a directed trial.
#
# Shows: a forgotten replica learns what its primary has lost.
#
# Must hold: its ledger lists the key.

scenario: forgotten replica of a primary that lost power
version: 1
source: a directed trial
shows: a forgotten replica learns what its primary has lost
holds: its ledger lists the key
seed: 1
run: 32s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
disk:
  default: torn 0%  # The write must not survive by chance.
timeline:
  - 1s: expect n4 answers SET {b}old 1
  - 4.5s: expect n4 answers SET b 1, WAIT 1 200 -> 1
  - 4.8s: power off n4 restart after 100ms
  - 4.8s: cut n4 <-> n5 for 3s
  - 6s: admin n2 CLUSTER FORGET n5
  - 30s: expect n5 answers CLUSTER LEDGER -> *b*
