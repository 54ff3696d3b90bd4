# The former primary n4 has a long write that no other node got. It returns when its successor has
# lost its data.
#
# Source: a directed trial.
#
# Shows: offsets of an ended history do not count.
#
# Must hold: the replica n6 takes over with the old keys.

scenario: former primary with a long tail
version: 1
source: a directed trial
shows: offsets of an ended history do not count
holds: the replica n6 takes over with the old keys
seed: 1
run: 141s
cluster:
  nodes: n1..n6
  shards: {a: n4 n5 n6, b: n1, c: n2, d: n3}
  settings: {coordination: raft, node-timeout: 2s}
network:
  default: latency 10ms
timeline:
  - 3s: expect n4 answers SET {b}D 1
  - 4.5s: isolate n4 for 2s
  - 4.6s: expect n4 answers SET {b}T xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  - 5s: kill n4 restart after 75.5s
  - 16s: expect n5 answers SET {b}O 1, DEL {b}D
  - 80s: power off n5 losing data restart after 1s
  - 140s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
