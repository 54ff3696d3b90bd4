# A shard gets a slot by a move while a spare is dead, and restarts. An operator then gives it the neighbouring slot,
# whose move the dead owner had begun.
#
# Source: a review of the code.
#
# Shows: only an inherited slot gives up its moved keys.
#
# Must hold: the moved key comes back.

scenario: slot is taken beside an inherited one
version: 1
source: a review of the code
shows: only an inherited slot gives up its moved keys
holds: the moved key comes back
seed: 1
run: 22s
cluster:
  nodes: n1..n5
  spares: n6
  settings: {node-timeout: 1s}
timeline:
  - 0s: join n6
  - 1s: kill n6
  - 4s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 450 450 NODE n3
  - 5s: restart n3
  - 6s: expect n1 answers SET {k2}b old
  - 7s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 7.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 7.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 8s: kill n1 restart after 7s
  - 11s: admin n3 CLUSTER SETSLOT 449 NODE n3
  - 21s: expect owner of slot 449 answers GET {k2}b -> old
