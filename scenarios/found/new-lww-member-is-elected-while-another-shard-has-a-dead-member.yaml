# A node joins an lww shard, never hears its primary, and succeeds it. A member of the other shard is dead.
#
# Source: a sweep of random faults.
#
# Shows: a new lww member that waits for a dead member of another shard.
#
# Must hold: the new member serves once a mate reports that it serves the same slots.

scenario: new lww member is elected while another shard has a dead member
version: 1
source: a sweep of random faults
shows: a new lww member that waits for a dead member of another shard
holds: the new member serves once a mate reports that it serves the same slots
seed: 1
run: 14s

cluster:
  nodes: n1..n7
  spares: n7
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  voters: all
  settings:
    node-timeout: 1s
    replication: lww
    coordination: raft

workload:
  - all: clients 2 rate 20/s keys uniform 20 shared mix set 2 get 1 until 10s

timeline:
  - 1s: kill n6
  - 1s: cut n1 -> n7
  - 2s: join n7 as replica of shard a
  - 4s: kill n1
  - 4s: failover n7 force

eventually:
  - within 5s of 4s: all slots served

always:
  - the data model explains every answer and the final data
