# A primary adds a slot while its neighbours move slots one by one. It waited until each distant lww member reported
# exactly its own slot map, which never happened.
#
# Source: a review of the code.
#
# Shows: any slot map since the claim confirms it.
#
# Must hold: the slot is served.

scenario: added slot while other shards move slots
version: 1
source: a review of the code
shows: any slot map since the claim confirms it
holds: the slot is served
seed: 1
run: 14s
cluster:
  nodes: n1..n7
  spares: n8
  shards: {a: n1 n6 n7, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s}
network:
  n1 n6 n7 n8 <-> n2..n5: latency 20ms
timeline:
  - 1s: rebalance slots 3300..6500 to n3 strategy immediate concurrent 1
  - 300ms: admin n1 n6 n7 CONFIG SET active-replica yes
  - 500ms: admin n1..n7 CLUSTER DELSLOTS 3168
  - 3s: admin n4 CLUSTER ADDSLOTS 3168 as x
  - 4s: expect n4 answers SET f 1
  - 7s: expect n4 answers SET f 1
  - 12s: expect n4 answers SET f 1
eventually:
  - within 9s of x: slots of shard a served
