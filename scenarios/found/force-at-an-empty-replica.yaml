# The replica n5 has lost its data and cannot hear its healthy primary. An operator forces a
# failover there.
#
# Source: a directed trial.
#
# Shows: an empty replica refuses to replace a living primary.
#
# Must hold: the key stays.

scenario: force at an empty replica
version: 1
source: a directed trial
shows: an empty replica refuses to replace a living primary
holds: the key stays
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300, tag f: 3168
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: kill n5 losing data restart after 100ms
  - 3s: hold n4 -> n5 for 2s
  - 3.5s: admin n5 CLUSTER FAILOVER FORCE
  - 20s: expect n4 answers READONLY, GET b -> 1
