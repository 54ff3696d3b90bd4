# A power cut keeps a new snapshot, and loses the log that begins beside it.
#
# Source: orrery hunt.
#
# Shows: the node forgets its change to async, follows a readmitted member into lww, and drops its
# writes.
#
# Must hold: a snapshot ends only when its log is on disk.

scenario: snapshot outlives its log
version: 1
source: orrery hunt
shows: the node forgets its change to async, follows a readmitted member into lww, and drops its writes
holds: a snapshot ends only when its log is on disk
seed: 1
run: 14s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  witnesses: w1 w2
  settings: {node-timeout: 1s, active-replica: yes, voters: all}
disk:
  default: unordered 100%
timeline:
  - 1s: expect n1 answers SET k old
  - 2s: forget n2 on n1 w1 w2
  - 3s: restart n1 with active-replica=no
  - 5s: expect n1 answers SET k new
  - 6s: tear n1 next snapshot write at byte 99999999 restart after 500ms
  - 6s: admin n1 BGSAVE
  - 9s: expect n1 answers SET k newest
  - 10s: meet n2 via n1
  - 13s: expect n1 answers GET k -> newest
