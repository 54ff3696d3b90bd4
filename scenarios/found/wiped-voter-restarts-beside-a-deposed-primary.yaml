# A voter helps to replace a primary, loses its disk, and restarts again. It then took its disk for complete, and
# granted the deposed primary a lease.
#
# Source: a review of the code.
#
# Shows: a voter stores that it may have lost its grants.
#
# Must hold: one node serves the slots.

scenario: wiped voter restarts beside a deposed primary
version: 1
source: a review of the code
shows: a voter stores that it may have lost its grants
holds: one node serves the slots
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s}
timeline:
  - 1s: cut n1 <-> n4
  - 1s: cut n1 <-> n2 for 5s
  - 1s: cut n1 <-> n3 for 5s
  - 6s: cut n4 <-> n3
  - 6s: kill n2
  - 6s: kill n3 losing disk restart after 10ms
  - 6500ms: kill n3 restart after 10ms
always:
  - at most one node serves writes of a slot
