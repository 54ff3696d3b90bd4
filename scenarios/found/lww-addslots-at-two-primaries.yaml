# Two primaries of lww shards add the same slot, first in reach of each other and then behind a cut.
#
# Source: the hunt.
#
# Shows: the members of both shards served the slot.
#
# Must hold: one shard serves the slot at a time.

scenario: lww addslots at two primaries
version: 1
source: the hunt
shows: one slot is added twice under lww
holds: it has one owner at a time
seed: 1..200
run: 14s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, replication: lww}

timeline:
  - 1s:   admin n1 CLUSTER DELSLOTS 101 102
  - 2s:   admin n1 n2 CLUSTER ADDSLOTS 101
  - 4s:   isolate shard a for 5s
  - 4.1s: admin n1 n2 CLUSTER ADDSLOTS 102

always:
  - at most one owner per slot and version

finally:
  - every slot has exactly one owner
