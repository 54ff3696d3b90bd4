# A forgotten node is met again, and loses power at once.
#
# Source: orrery hunt.
#
# Shows: the node announced its new incarnation before that was on disk, and started again with a
# smaller one.
#
# Must hold: an incarnation beyond the reserved block waits for the disk.

scenario: readmitted and powered off
version: 1
source: orrery hunt
shows: an incarnation that goes down
holds: the node syncs an incarnation before it announces it
seed: 1
run: 8s

cluster:
  nodes: n1 n2
  settings:
    node-timeout: 5s
    appendfsync: no
    replication: lww
    coordination: raft
    voters: all
    backlog-size: 64KiB

timeline:
  - 1s:     forget n2 on n1
  - 6s:     meet n2 via n1
  - 6.003s: power off n2 restart after 0s

always:
  - epochs never go down
