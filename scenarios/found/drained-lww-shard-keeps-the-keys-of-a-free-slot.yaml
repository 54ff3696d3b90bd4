# An lww shard frees one slot and moves the other away. Both members are forgotten. They listed nothing, although they
# had the last copy of the keys of the free slot.
#
# Source: a review of the code.
#
# Shows: a drained member lists the keys that no move has carried.
#
# Must hold: the ledger names the key.

scenario: drained lww shard keeps the keys of a free slot
version: 1
source: a review of the code
shows: a drained member lists the keys that no move has carried
holds: the ledger names the key
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  slots: {a: 3299..3300, b: 0..3298, c: 3301..9999, d: 10000..16383}
  settings: {node-timeout: 1s, replication: lww, coordination: raft, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n1 CLUSTER DELSLOTS 3300
  - 4s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3299 3299 NODE n3
  - 6s: forget n2 on n3
  - 7s: forget n1 on n3
  - 11s: expect n1 answers CLUSTER LEDGER -> *b*
