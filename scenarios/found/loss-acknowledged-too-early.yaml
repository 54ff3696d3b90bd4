# The primary n4 has lost its data, and waits for its replica. An operator acknowledges the loss
# meanwhile.
#
# Source: orrery hunt --mistakes.
#
# Shows: the acknowledgement does not end the wait.
#
# Must hold: the key stays.

scenario: loss acknowledged too early
version: 1
source: orrery hunt --mistakes
shows: the acknowledgement does not end the wait
holds: the key stays
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  shards: {b: n1, c: n2, d: n3, a: n4 n5}
  slots: {b: 0..3299, a: 3300, c: 3301..9999, d: 10000..16383}  # tag b: 3300
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 15ms
timeline:
  - 2s: expect n4 answers SET b 1
  - 3s: kill n5 restart after 5s
  - 3s: kill n4 losing data restart after 100ms
  - 4s: admin n4 CLUSTER LEDGER ACKNOWLEDGE
  - 6s: admin n4 SET {b}new a-write-that-makes-the-new-history-longer-than-the-old-one
  - 12s: admin n5 CLUSTER FAILOVER FORCE
  - 20s: expect n5 answers READONLY, GET b -> 1
