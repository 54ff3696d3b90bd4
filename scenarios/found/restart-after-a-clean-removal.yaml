# An lww member is removed from a healthy shard, and restarts.
#
# Source: a directed trial.
#
# Shows: the node remembers that its shard had all its data.
#
# Must hold: its ledger is empty.

scenario: restart after a clean removal
version: 1
source: a directed trial
shows: the node remembers that its shard had all its data
holds: its ledger is empty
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
  - 6s: admin n2 CLUSTER FORGET n5
  - 19s: expect n5 answers CLUSTER LEDGER -> empty
  - 20s: kill n5 restart after 100ms
  - 40s: expect n4 answers GET b -> 1
  - 40s: expect n5 answers CLUSTER LEDGER -> empty
