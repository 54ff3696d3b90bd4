# The disk of the primary of a new shard fills up while it imports its first slot. It did not hand over, because its
# shard owned no slot.
#
# Source: a review of the code.
#
# Shows: a primary with an open slot hands over for a full disk.
#
# Must hold: the replica takes over.

scenario: target without slots has a full disk
version: 1
source: a review of the code
shows: a primary with an open slot hands over for a full disk
holds: the replica takes over
seed: 1
run: 20s
cluster:
  nodes: n1..n8
  shards: {a: n1 n4, b: n2 n5, c: n3 n6, d: n7 n8}
  slots: {a: 0..5000, b: 5001..10000, c: 10001..16383}
  settings: {node-timeout: 5s}
workload:
  - w: clients 2 rate 50/s keys unique only slots 3300..3300 mix set 1 timeout 1s from 0.1s until 19s
timeline:
  - 1s: admin n7 CLUSTER SETSLOT 3300 IMPORTING n1
  - 1.3s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n7
  - 2s: disk full n7
  - 19s: expect n8 answers INFO replication -> *role:master*
finally:
  - refusals with MISCONF of w <= 100
