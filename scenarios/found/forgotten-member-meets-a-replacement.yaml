# n5 is forgotten behind a cut. The other lww member returns empty under a new id.
#
# Source: a directed trial.
#
# Shows: a forgotten node compares its data with a new member.
#
# Must hold: its ledger lists the key.

scenario: forgotten member meets a replacement
version: 1
source: a directed trial
shows: a forgotten node compares its data with a new member
holds: its ledger lists the key
seed: 1
run: 41s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 1s: expect n4 answers SET b 1
  - 4s: isolate n5 for 9s
  - 5s: kill n4 losing id restart after 100ms
  - 8s: admin n2 CLUSTER FORGET n5
  - 10.5s: admin n4 CLUSTER FAILOVER FORCE
  - 40s: expect n4 answers GET b -> nil
  - 40s: expect n5 answers CLUSTER LEDGER -> *b*
