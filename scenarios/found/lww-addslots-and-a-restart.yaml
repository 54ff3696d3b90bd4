# An operator gives away a slot of an lww shard that is only cut off. The members of the new owner
# restart, and one joins.
#
# Source: a review of the wait after ADDSLOTS.
#
# Shows: a member that restarted or joined did not wait for the old owner.
#
# Must hold: one shard serves the slot at a time.

scenario: lww addslots and a restart
version: 1
source: a review of the wait after ADDSLOTS
shows: members restart and join while their shard waits to serve an added slot
holds: they wait, too
seed: 1..200
run: 22s

cluster:
  nodes: n1..n7
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  spares: n7
  settings: {replication: lww, node-timeout: 2s}

timeline:
  - 1s:  isolate shard a  for 14s
  - 8s:  admin n3 CLUSTER DELSLOTS 0
  - 9s:  admin n3 CLUSTER ADDSLOTS 0
  - 10s: kill n3  restart after 0s
  - 11s: power off n4  restart after 0s
  - 12s: join n7 as replica of shard b

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
  - every slot has exactly one owner
