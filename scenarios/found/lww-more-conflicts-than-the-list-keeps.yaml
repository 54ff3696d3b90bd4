# One comparison settles more conflicts than lww-conflicts-max.
#
# Source: orrery hunt.
#
# Shows: the oldest entries leave the list in the step that adds them.
#
# Must hold: the judge sees each entry.

scenario: lww more conflicts than the list keeps
version: 1
source: orrery hunt
shows: a short list of conflicts overflows
holds: every conflict was listed
seed: 1
run: 10s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    slow-return: 3s
    lww-compare-every: 1s
    lww-absent-max: 4s
    lww-conflicts-max: 8
    coordination: raft

workload:
  - mixed: clients 1 rate 60/s keys uniform 60

timeline:
  - 0s:    clock n2 wall jump 924s
  - 0s:    kill n2 restart after 1.5s
  - 1.46s: kill n1 restart after 3.54s

always:
  - every conflict is listed
