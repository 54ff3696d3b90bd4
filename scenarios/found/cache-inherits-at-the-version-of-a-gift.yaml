# A voter of a cache confirms a move, and loses power before it has stored the epoch. Behind a
# partition it then shares out the slots of both ends.
#
# Source: a random search.
#
# Shows: the inheritance had the same version as the forgotten move.
#
# Must hold: an inheritance skips epochs, and so wins against the last moves of the dead node.

scenario: cache inherits at the version of a gift
version: 1
source: a random search
shows: the inheritance had the same version as the forgotten move
holds: an inheritance skips epochs, and so wins against the last moves of the dead node
seed: 1..20
run: 7s

cluster:
  nodes: n1..n4 n6
  shards: {a: n1 n2, b: n3, c: n4}
  spares: n6
  settings: {node-timeout: 300ms, process-grace: 100ms, replication: cache}

timeline:
  - 0s: disk slow n4 sync 30s for 1s
  - 100ms: isolate n1 for 900ms
  - 800ms: join n6
  - 950ms: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 8201 8201 NODE n6
  - 970ms: partition n1 n4 | n2 n3 n6 for 2s
  - 970ms: power off n4 restart after 30ms

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version

eventually:
  - at 7s: all slots served
