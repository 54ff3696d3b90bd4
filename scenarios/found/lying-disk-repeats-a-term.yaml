# A leader's disk has lied about its syncs, and it votes again in its own term.
#
# Source: the hunt, shrunk.
#
# Shows: Raft needs stored terms and votes. After a power cut the former leader has neither, so its
# term gets a second leader.
#
# Must hold: The judge does not blame the algorithm for a disk that has lied.

scenario: lying disk repeats a term
version: 1
source: the hunt, shrunk
shows: a term with two leaders, one after the other, after a disk has lied
holds: the judge accepts it only then
seed: 3
run: 8s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    coordination: raft
    voters: all
    process-grace: 1s
    piece-size: 1KiB

timeline:
  - 0s: fsync lies n1 for 5s
  - 1s: partition n1 | n2 n3 for 2s
  - 1s: forget n3 on n2
  - 5s: power off n1 restart after 0s
  - 5s: isolate n2 for 3s

always:
  - at most one winner per epoch
