# A node joins after an lww shard has died, and takes a slot of that shard.
#
# Source: a review of the wait after ADDSLOTS.
#
# Shows: the other nodes tell the new one that a failed member may run lww.
#
# Must hold: one shard serves the slot at a time.

scenario: dead lww shard and a new node
version: 1
source: a review of the wait after ADDSLOTS
shows: a new node takes a slot from a dead lww shard
holds: the slots have one owner at a time
seed: 1..100
run: 20s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4}
  spares: n5
  settings: {node-timeout: 1s}

timeline:
  - 0s:  restart n4 with replication=lww
  - 2s:  kill n4  restart after 9s
  - 4s:  join n5
  - 8s:  admin n5 CLUSTER SETSLOT 16000 NODE n5
  - 11s: isolate n4  for 3s

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
  - every slot has exactly one owner
