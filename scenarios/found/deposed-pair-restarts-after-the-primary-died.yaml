# A deposed primary and its replica n7 restart, and are in step at once. They then hear of a
# successor that has already failed.
#
# Source: a directed trial.
#
# Shows: n7 starts no election.
#
# Must hold: the old keys are served.

scenario: deposed pair restarts after the primary died
version: 1
source: a directed trial
shows: n7 starts no election
holds: the old keys are served
seed: 9230
run: 141s
cluster:
  nodes: n1..n7
  shards: {a: n4 n5 n6 n7, b: n1, c: n2, d: n3}
  settings: {coordination: epoch-vote, node-timeout: 2s, appendfsync: everysec}
network:
  default: latency 10ms
timeline:
  - 3s: expect owner of slot 3300 answers SET {b}D 1
  - 4.5s: partition n4 n7 | n1 n2 n3 n5 n6 for 2s
  - 4.6s: expect n4 answers SETRANGE {b}T 0 xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx, COPY {b}T {b}U, SETRANGE {b}V 90000 x
  - 5s: kill n4 restart after 88s
  - 5s: kill n7 restart after 88s
  - 12s: failover n5
  - 16s: expect owner of slot 3300 answers SET {b}O 1, DEL {b}D
  - 20s: failover n6 force
  - 85s: admin n6 CLUSTER BUMPEPOCH
  - 90s: power off n6  restart after 6s
  - 90s: isolate n5 for 15s
  - 140s: expect owner of slot 3300 answers GET {b}O -> 1, GET {b}D -> nil
