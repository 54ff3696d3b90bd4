# A shard with a value of 2 MB changes from lww to async, on links of 1 Mbit.
#
# Source: a directed trial.
#
# Shows: the value travels as one frame that outlasts the node timeout, and the full copy never
# ends.
#
# Must hold: the value is copied in pieces.

scenario: large lww value is copied on a slow link
version: 1
source: a directed trial
shows: the value travels as one frame that outlasts the node timeout, and the full copy never ends
holds: the value is copied in pieces
seed: 1
run: 41s
cluster:
  nodes: n1..n5
  shards: {a: n4 n5, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s, active-replica: yes}
network:
  default: latency 10ms
timeline:
  - 3s: expect n4 answers SETRANGE {b}0 1999999 x
  - 14s: bandwidth n1 n4 n5 <-> n1 n4 n5 1Mbit
  - 15s: admin n4 n5 CONFIG SET active-replica no
  - 20s: expect owner of slot 3300 answers SET {b}z 1
  - 40s: expect n5 answers READONLY, GET {b}z -> 1
