# The former primary n4 has a long write of its own, and misses two failovers. The primary then
# loses its data.
#
# Source: a directed trial.
#
# Shows: n4 ranks below a true copy.
#
# Must hold: the old keys are served.

scenario: former primary misses two failovers
version: 1
source: a directed trial
shows: n4 ranks below a true copy
holds: the old keys are served
seed: 1
run: 121s
cluster:
  nodes: n1..n6
  shards: {a: n4 n5 n6, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s}
network:
  default: latency 10ms
timeline:
  - 3s: expect owner of slot 3300 answers SET {b}D 1
  - 4.5s: isolate n4 for 86s
  - 4.6s: expect n4 answers SET {b}T xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 16s: expect owner of slot 3300 answers SET {b}O 1, DEL {b}D
  - 20s: failover n6
  - 90s: power off n6 losing data restart after 1s
  - 120s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
