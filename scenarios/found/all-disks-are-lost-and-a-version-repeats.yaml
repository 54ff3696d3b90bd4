# All nodes lose their disks, found a new log, and give a slot a version that the old log had used.
#
# Source: orrery hunt.
#
# Shows: the judge compared the versions of two clusters that never ran at the same time.
#
# Must hold: a version may be used again when no disk knows it.

scenario: all disks are lost and a version repeats
version: 1
source: orrery hunt
shows: a new cluster counts anew
holds: one owner per slot and version
seed: 1
run: 6s
cluster:
  nodes: n1..n2
  shards: 2 x 1 primary
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    slow-window: 500ms
    lww-absent-max: 4s
    coordination: raft
timeline:
  - 0s:    admin n1 CLUSTER DELSLOTS 4
  - 0s:    kill shard b losing disk restart after 4s
  - 1.19s: admin n1 CLUSTER ADDSLOTS 4
  - 2s:    restart n1
  - 3.52s: kill shard a losing id restart after 0s
  - 4.02s: admin n1 CLUSTER DELSLOTS 4
  - 5s:    admin n2 CLUSTER ADDSLOTS 4
  - 5s:    migrate slots 2..17 from n1 to n2
always:
  - at most one owner per slot and version
