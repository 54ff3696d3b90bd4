# A member starts without its data, and is at once told to forget the member that has them.
#
# Source: a directed trial.
#
# Shows: the command does not wait, and the shard is served empty.
#
# Must hold: the key stays.

scenario: emptied lww member forgets its mate
version: 1
source: a directed trial
shows: the command does not wait, and the shard is served empty
holds: the key stays
seed: 1
run: 32s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 4.89s: kill n4 losing data restart after 100ms
  - 5s: admin n4 CLUSTER FORGET n5
  - 30s: expect n4 answers READONLY, GET b -> 1
