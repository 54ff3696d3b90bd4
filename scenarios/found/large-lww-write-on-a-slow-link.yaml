# A readmitted member has a write that takes seconds to send.
#
# Source: a directed trial.
#
# Shows: repeated copies do not fill the link.
#
# Must hold: the members merge.

scenario: large lww write on a slow link
version: 1
source: a directed trial
shows: repeated copies do not fill the link
holds: the members merge
seed: 1
run: 141s
cluster:
  nodes: n1..n6
  shards: {a: n4 n5 n6, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s, active-replica: yes}
network:
  default: latency 10ms
timeline:
  - 5s: isolate n5 for 75s
  - 6s: expect n5 answers SETRANGE {b}T 900000 x, INCR {b}C
  - 16s: expect n4 answers SET {b}O 1
  - 30s: forget n5 on n2
  - 79s: bandwidth n5 <-> n4 n6 1Mbit
  - 80.1s: meet n5 via n2
  - 140s: expect n5 n4 answer GET {b}C -> 1, GET {b}O -> 1
