# n7 has long writes of a deposed primary, and misses two failovers. It returns as the primary dies.
#
# Source: a directed trial.
#
# Shows: n7 starts no election.
#
# Must hold: the old keys are served.

scenario: replica of a deposed primary misses two failovers
version: 1
source: a directed trial
shows: n7 starts no election
holds: the old keys are served
seed: 1
run: 121s
cluster:
  nodes: n1..n7
  shards: {a: n4 n5 n6 n7, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s}
network:
  default: latency 10ms
timeline:
  - 3s: expect owner of slot 3300 answers SET {b}D 1
  - 4.5s: partition n4 n7 | n1 n2 n3 n5 n6 for 85.5s
  - 4.6s: expect n4 answers SET {b}T xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 16s: expect owner of slot 3300 answers SET {b}O 1, DEL {b}D
  - 20s: failover n6
  - 90s: kill n6 restart after 6s
  - 120s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
