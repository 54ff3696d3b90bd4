# The log takes two seconds to decide on the CLUSTER REPLICATE of a member of lww.
#
# Source: a directed trial.
#
# Shows: its pause ends early, and it drops a write that it has acknowledged.
#
# Must hold: the write waits for the decision.

scenario: lww write while replicate is undecided
version: 1
source: a directed trial
shows: its pause ends early, and it drops a write that it has acknowledged
holds: the write waits for the decision
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s, active-replica: yes}
network:
  default: latency 15ms
timeline:
  - 3s: admin n5 CLUSTER REPLICATE n1
  - 3.05s: hold n5 -> n1 n2 n3 for 2s
  - 3.05s: cut n5 <-> n4 for 3s
  - 4.5s: expect n5 answers SET b 1 -> MOVED
