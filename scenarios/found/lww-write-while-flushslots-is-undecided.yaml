# A client writes to an empty primary of lww while the log decides on its CLUSTER FLUSHSLOTS.
#
# Source: a directed trial.
#
# Shows: the write is acknowledged in a slot that is about to have no owner.
#
# Must hold: the write waits and is refused.

scenario: lww write while flushslots is undecided
version: 1
source: a directed trial
shows: the write is acknowledged in a slot that is about to have no owner
holds: the write waits and is refused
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
  - 3s: admin n4 CLUSTER FLUSHSLOTS
  - 3.04s: expect n4 answers SET b 1 -> CLUSTERDOWN
