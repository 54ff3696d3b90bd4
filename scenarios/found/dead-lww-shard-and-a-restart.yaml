# All nodes restart after an lww shard has died, and one of them takes a slot of that shard.
#
# Source: a review of the wait after ADDSLOTS.
#
# Shows: a node stores that some member runs lww. After a restart it assumes that of each member
# that it has not heard.
#
# Must hold: one shard serves the slot at a time.

scenario: dead lww shard and a restart
version: 1
source: a review of the wait after ADDSLOTS
shows: nodes that have restarted take a slot from a dead lww shard
holds: the slots have one owner at a time
seed: 1..100
run: 20s

cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3, d: n4}
  settings: {node-timeout: 1s}

timeline:
  - 0s:  restart n4 with replication=lww
  - 2s:  kill n4  restart after 9s
  - 4s:  stop n1 n2 n3  restart after 100ms
  - 8s:  admin n1 CLUSTER SETSLOT 16000 NODE n1
  - 11s: isolate n4  for 3s

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
  - every slot has exactly one owner
