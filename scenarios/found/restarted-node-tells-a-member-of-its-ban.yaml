# A forgotten `lww` member reaches only a node that has restarted and has no majority. That node doubts its stored
# bans, but this member is behind it in the log, and so cannot have returned.
#
# Source: a review of the code.
#
# Shows: a node tells a member that is behind it of its ban.
#
# Must hold: the forgotten member takes no writes.

scenario: restarted node tells a member of its ban
version: 1
source: a review of the code
shows: a node tells a member that is behind it of its ban
holds: the forgotten member takes no writes
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings: {node-timeout: 500ms, replication: lww, voters: all, coordination: raft}
timeline:
  - 1s: isolate n3 for 7s
  - 3s: forget n3 on n2
  - 6s: kill n1 n4
  - 6.5s: kill n2 restart after 200ms
  - 12s: expect n3 answers SET c 1 -> MOVED
  - 19s: expect n3 answers SET c 2 -> MOVED
