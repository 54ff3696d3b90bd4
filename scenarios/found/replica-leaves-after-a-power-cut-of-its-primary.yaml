# A power cut takes the last write of a primary. Its replica is told to leave just after the
# restart.
#
# Source: a directed trial.
#
# Shows: the replica drops the only copy of that write, and lists nothing.
#
# Must hold: the command is refused.

scenario: replica leaves after a power cut of its primary
version: 1
source: a directed trial
shows: the replica drops the only copy of that write, and lists nothing
holds: the command is refused
seed: 1
run: 32s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 1s: expect n4 answers SET {b}old 1
  - 4.5s: expect n4 answers SET b 1, WAIT 1 200 -> 1
  - 4.8s: power off n4 restart after 100ms
  - 4.91s: admin n5 CLUSTER REPLICATE n2
  - 30s: expect n4 answers READONLY, GET b -> 1
