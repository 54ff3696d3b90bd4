# n5 is forgotten behind a cut. The other member loses its data, and changes to async.
#
# Source: a directed trial.
#
# Shows: a forgotten node cannot compare its data with another era.
#
# Must hold: its ledger lists the key.

scenario: forgotten member of a shard that ends lww
version: 1
source: a directed trial
shows: a forgotten node cannot compare its data with another era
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
  - 6s: admin n2 CLUSTER FORGET n5
  - 8s: kill n4 losing data restart after 100ms
  - 10s: admin n4 CONFIG SET active-replica no
  - 40s: expect n4 answers GET b -> nil
  - 40s: expect n5 answers CLUSTER LEDGER -> *b*
