# One of three voters is cut off, and another has a full disk, while the third moves a slot to a new
# shard. The second restarts beside the first, and they elect the replica of the source.
#
# Source: a trial on real nodes.
#
# Shows: that replica served the slot from its old copy, and then both shards dropped the keys.
#
# Must hold: a voter stores a move before it confirms it, if a majority needs neither end of the
# move.

scenario: voter forgets a move to a new shard
version: 1
source: a trial on real nodes
shows: that replica served the slot from its old copy, and then both shards dropped the keys
holds: a voter stores a move before it confirms it, if a majority needs neither end of the move
seed: 1..20
run: 14s

cluster:
  nodes: n1..n7
  shards: {a: n1 n4, b: n2, c: n3 n6}
  spares: n5 n7
  settings: {node-timeout: 1s}

timeline:
  - 1s: partition n1 n4 n6 | n2 n3 n7 for 2s
  - 1s: disk full n2 for 2.05s
  - 1.2s: join n7
  - 1.8s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 14000 14000 NODE n7
  - 3s: partition n1 n4 n6 n2 | n3 n7 for 4s
  - 3s: kill n2 restart after 100ms

workload:
  - w: clients 1 rate 10/s keys uniform 20 preload 20 only slots 14000..14000 until 500ms

always:
  - at most one node serves writes of a slot

finally:
  - keys lost of w = 0
