# An operator gives a slot with a part of a spread hash to another lww shard, which later changes to
# async.
#
# Source: orrery hunt.
#
# Shows: the model judged the part by the members of the old shard.
#
# Must hold: the model follows the part to its new shard.

scenario: lww spread slot taken then async
version: 1
source: orrery hunt
shows: the model follows a part of a hash to another shard
holds: the data model explains all data
seed: 1
run: 26s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    hash-slot-by: field
    min-replicas-to-write: 1
    coordination: raft

workload:
  - warmed: clients 3 rate 30/s keys uniform 100 mix strings 1 hashes 1 renames 1 transactions 1

timeline:
  - 0s:  migrate slots 3300..3300 from n1 to n2
  - 0s:  admin n1 n3 n2 n4 CONFIG SET active-replica yes
  - 2s:  isolate n2 for 3s
  - 10s: admin n4 CLUSTER DELSLOTS 3300
  - 15s: admin n1 CLUSTER ADDSLOTS 3300
  - 20s: restart any with replication=async active-replica=no

always:
  - the data model explains every answer and the final data
