# A replica misses the end of a move, a failover and one back. It catches up, and is elected at once.
#
# Source: a directed trial.
#
# Shows: it has ignored the table of the later epoch, and opens the slot again.
#
# Must hold: it takes the table together with the data.

scenario: returning replica lacks the epoch of its primary
version: 1
source: a directed trial
shows: it has ignored the table of the later epoch, and opens the slot again
holds: it takes the table together with the data
seed: 1
run: 21s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {coordination: raft, node-timeout: 1s}
network:
  default: latency 300us
timeline:
  - 1s: expect n1 answers SET b 1
  - 2s: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 2.4s: admin n1 MIGRATE 10.0.0.2 6379 b 0 1000
  - 3s: kill n4
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 6s: failover n5
  - 8s: failover n1
  - 10s: start n4
  - 10050ms: failover n4
  - 12s: expect n4 is primary
  - 20s: expect n4 answers GET b -> 1, SET {b}new 1 -> OK
