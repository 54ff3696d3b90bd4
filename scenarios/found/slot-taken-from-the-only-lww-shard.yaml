# An operator takes slots from a dead shard that has changed to lww before the others.
#
# Source: the hunt.
#
# Shows: the new owner relied on the lease of the dead node, which needs none. It started again
# behind a cut, and both served the slots.
#
# Must hold: the new owner serves them only when the old one has heard of it.

scenario: slot taken from the only lww shard
version: 1
source: the hunt
shows: a shard with async takes slots from a dead one with lww
holds: the slots have one owner at a time
seed: 1..200
run: 16s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s}

timeline:
  - 0s: restart n5 with replication=lww
  - 2s: kill n5  restart after 5s
  - 5s: admin n1 CLUSTER SETSLOT 16000 NODE n1
  - 5s: admin n3 CLUSTER DELSLOTS 16001
  - 6s: admin n3 CLUSTER ADDSLOTS 16001
  - 7s: isolate n5  for 3s

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
  - every slot has exactly one owner
