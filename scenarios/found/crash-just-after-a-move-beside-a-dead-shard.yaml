# A primary is killed just after a slot has moved to it, while an unrelated shard is dead. A search for moved keys
# would wait for that shard, and hold up all moves of the new primary.
#
# Source: a review of the code.
#
# Shows: a replica that has its primary's table after a move does not search.
#
# Must hold: the slot moves on.

scenario: crash just after a move beside a dead shard
version: 1
source: a review of the code
shows: a replica that has its primary's table after a move does not search
holds: the slot moves on
seed: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 2s, require-full-coverage: no}
timeline:
  - 1s: expect n1 answers SET {f}k moved
  - 1s: expect n3 answers SET {c}k 1
  - 1.5s: kill n6
  - 2s: admin n3 CLUSTER SETSLOT 3168 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 3168 MIGRATING n3
  - 2.2s: expect n1 answers MIGRATE 10.0.0.3 7000 {f}k 0 1000 -> OK
  - 2.3s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 2.4s: admin n1 CLUSTER SETSLOT 3168 NODE n3
  - 3s: kill n3
  - 20s: expect n4 answers GET {f}k -> moved
  - 21s: admin n4 CLUSTER MIGRATESLOTS SLOTSRANGE 3168 3168 NODE n2
  - 38s: expect n2 answers GET {f}k -> moved
