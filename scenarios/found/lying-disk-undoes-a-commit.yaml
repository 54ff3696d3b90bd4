# A voter's disk lies about a sync of the Raft log, and the power fails.
#
# Source: the hunt, shrunk.
#
# Shows: the check blamed the node for an entry that its disk had dropped.
#
# Must hold: the check knows what the disk has undone.

scenario: lying disk undoes a commit
version: 1
source: the hunt, shrunk
shows: a lying disk drops an entry of the Raft log
holds: the node is not blamed
seed: 1
run: 4s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    backlog-size: 16KiB
    coordination: raft

timeline:
  - 0s:   kill n1 restart after 2s
  - 2s:   fsync lies n2
  - 2.1s: power off n2 restart after 0s

always:
  - committed entries never change
