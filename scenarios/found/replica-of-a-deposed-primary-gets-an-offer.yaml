# n7 has followed a deposed primary behind a cut. It returns when the present primary has lost its
# data.
#
# Source: a directed trial.
#
# Shows: n7 leaves the shard to a fuller replica.
#
# Must hold: the old keys are served.

scenario: replica of a deposed primary gets an offer
version: 1
source: a directed trial
shows: n7 leaves the shard to a fuller replica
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
  - 4.5s: partition n4 n7 | n1 n2 n3 n5 n6 for 86s
  - 16s: expect owner of slot 3300 answers SET {b}O 1, DEL {b}D
  - 90s: power off n5 losing data restart after 1s
  - 120s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
