# A replica is down from one search for moved keys until the next, and then takes over. Only in the first search had a
# move brought the slot.
#
# Source: a review of the code.
#
# Shows: each table of the primary replaces the inherited slots of the earlier one.
#
# Must hold: the moved key comes back.

scenario: replica misses the end of an inherited search
version: 1
source: a review of the code
shows: each table of the primary replaces the inherited slots of the earlier one
holds: the moved key comes back
seed: 1
run: 32s
cluster:
  nodes: n1..n7
  spares: n8
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6, f: n7}
  settings: {node-timeout: 1s}
timeline:
  - 0s: join n8
  - 1s: kill n8 restart after 6s
  - 4s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 449 449 NODE n3
  - 6s: kill n4
  - 9s: admin n3 CLUSTER MIGRATESLOTS SLOTSRANGE 449 449 NODE n1
  - 11s: expect n1 answers SET {k2}b old
  - 12s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 12.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 12.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 14s: kill n1 n2
  - 17s: admin n3 CLUSTER SETSLOT 449 NODE n3
  - 19s: start n4
  - 22s: admin n4 CLUSTER FAILOVER
  - 25s: start n1 n2
  - 31s: expect owner of slot 449 answers GET {k2}b -> old
