# All members vote, and a replica is cut off. A new shard replaces an old one, whose two nodes are
# forgotten in quick succession.
#
# Source: a trial on real nodes.
#
# Shows: the second FORGET left no majority of the previous voters, and five healthy members served
# nothing.
#
# Must hold: such a FORGET waits until the last change is settled.

scenario: second forget needs the previous voters
version: 1
source: a trial on real nodes
shows: the second FORGET left no majority of the previous voters, and five healthy members served nothing
holds: such a FORGET waits until the last change is settled
seed: 1..20
run: 14s

cluster:
  nodes: n1..n8
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  spares: n7 n8
  settings: {node-timeout: 1s, voters: all}

timeline:
  - 0s: isolate n4
  - 2s: join n7
  - 2.1s: join n8
  - 2.2s: admin n8 CLUSTER REPLICATE n7
  - 2.3s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 10923 16383 NODE n7
  - 2.6s: forget n6 on n7
  - 2.7s: stop n6
  - 3s: forget n3 on n7
  - 5s: stop n3

eventually:
  - at 14s: slots of shard a served
