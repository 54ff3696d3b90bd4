# A cache gives a slot away behind a cut, and a voter with a full disk renews the lease of its successor. After a
# restart that voter agreed to the gift at once, so two nodes served the slot.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: cache gift beside an unstored successor
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 9s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3 n5, b: n4}
  settings: {coordination: epoch-vote, replication: cache, voters: all, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 2s: isolate n1 for 4s
  - 2s: disk full n5 for 4s
  - 2.01s: admin n1 CLUSTER SETSLOT 3300 NODE n4
  - when n2 is promoted: cut n4 <-> n2 n3 n5 for 3s once
  - 5.5s: cut n4 <-> n5 for 500ms
  - 5.5s: cut n1 n4 <-> n2 n3 for 3.5s
  - 6s: cut n5 <-> n2 n3 for 3s
  - 6s: kill n5 restart after 0s
always:
  - at most one node serves writes of a slot
