# An operator takes slots from a dead shard of lww, which then starts again behind a cut.
#
# Source: the hunt.
#
# Shows: members of lww need no lease, so both shards served the slots.
#
# Must hold: the new owner serves them only when the old one has heard of it.

scenario: lww slot taken from a dead shard
version: 1
source: the hunt
shows: a dead shard loses slots, and returns behind a cut
holds: the slots have one owner at a time
seed: 1..200
run: 16s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {replication: lww, node-timeout: 1s}

timeline:
  - 1s: kill n5  restart after 6s
  - 5s: admin n1 CLUSTER SETSLOT 16000 NODE n1
  - 5s: admin n3 CLUSTER DELSLOTS 16001
  - 6s: admin n3 CLUSTER ADDSLOTS 16001
  - 7s: isolate n5  for 3s

always:
  - at most one node serves writes of a slot

finally:
  - all slots served
  - every slot has exactly one owner
