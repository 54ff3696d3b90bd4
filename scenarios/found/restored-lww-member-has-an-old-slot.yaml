# A member of lww is restored without its Raft log, after one of its slots has gone to another
# shard.
#
# Source: a failure of the hunt.
#
# Shows: a member of lww serves the slots of its disk without a lease.
#
# Must hold: it waits until it has entered the log again.

scenario: restored lww member has an old slot
version: 1
source: a failure of the hunt
shows: a member of lww serves the slots of its disk without a lease
holds: it waits until it has entered the log again
seed: 1
run: 6s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    voters: all
    slow-window: 2s
    slow-return: 3s
timeline:
  - 0s:   kill n2 taking a backup restart after 0s
  - 2.4s: admin n1 CLUSTER DELSLOTS 0
  - 3s:   admin n3 CLUSTER ADDSLOTS 0
  - 5s:   kill n2 secretly restoring the backup restart after 0s
always:
  - at most one node serves writes of a slot
