# The primary loses its disk, and copies a longer history from its predecessor.
#
# Source: a directed trial.
#
# Shows: the true replica accepts the hand-over.
#
# Must hold: the old keys are served.

scenario: wiped primary has a longer old history
version: 1
source: a directed trial
shows: the true replica accepts the hand-over
holds: the old keys are served
seed: 1
run: 122s
cluster:
  nodes: n1..n6
  shards: {a: n4 n5 n6, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s}
network:
  default: latency 10ms
timeline:
  - 3s: expect owner of slot 3300 answers SET {b}D 1
  - 4.5s: isolate n4 for 2s
  - 4.6s: expect n4 answers SET {b}T xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 5s: kill n4 restart after 85.5s
  - 16s: expect owner of slot 3300 answers SET {b}O 1, DEL {b}D
  - 90s: kill n1 n2 n3 restart after 3s
  - 90s: kill n5 losing disk restart after 1s
  - 90s: isolate n6 for 15s
  - 120s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
