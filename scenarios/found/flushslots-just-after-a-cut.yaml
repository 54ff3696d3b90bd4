# An lww member takes a write behind a new cut. Its empty primary gets FLUSHSLOTS.
#
# Source: a directed trial.
#
# Shows: the command needs a new answer from every member.
#
# Must hold: the key stays served.

scenario: flushslots just after a cut
version: 1
source: a directed trial
shows: the command needs a new answer from every member
holds: the key stays served
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300, tag f: 3168
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 3s: isolate n5 for 2s
  - 3.1s: expect n5 answers SET b 1
  - 3.3s: admin n4 CLUSTER FLUSHSLOTS
  - 20s: expect n5 answers READONLY, GET b -> 1
