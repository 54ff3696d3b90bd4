# A primary has lost its data, and gets CLUSTER FLUSHSLOTS while it waits for its replica.
#
# Source: a directed trial.
#
# Shows: it takes its slots for empty, and gives them up.
#
# Must hold: the key stays.

scenario: flushslots at an emptied primary
version: 1
source: a directed trial
shows: it takes its slots for empty, and gives them up
holds: the key stays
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
  - 3s: isolate n5 for 4s
  - 5s: admin n4 CLUSTER FLUSHSLOTS
  - 20s: expect n5 answers READONLY, GET b -> 1
