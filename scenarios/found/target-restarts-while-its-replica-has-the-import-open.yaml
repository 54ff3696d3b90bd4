# A replica misses the end of an import, and its primary restarts. The slot then moved on, and the replica was elected
# with the open import and a stale key.
#
# Source: a review of the code.
#
# Shows: the table of moves names the slots that a replica may still have open.
#
# Must hold: the deleted key stays deleted.

scenario: target restarts while its replica has the import open
version: 1
source: a review of the code
shows: the table of moves names the slots that a replica may still have open
holds: the deleted key stays deleted
seed: 1
run: 34s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2 n4, c: n3, d: n5, e: n6}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET {k2}b old
  - 2s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 3s: isolate n4 for 13s
  - 6s: admin n2 CLUSTER SETSLOT 449 NODE n2
  - 8s: restart n2
  - 12s: admin n2 CLUSTER MIGRATESLOTS SLOTSRANGE 449 449 NODE n1
  - 14s: expect owner of slot 449 answers DEL {k2}b -> 1
  - 15s: kill n2
  - 21s: expect owner of slot 449 answers DEL {k2}b
  - 23s: admin n4 CLUSTER SETSLOT 449 IMPORTING n1
  - 24s: admin n1 CLUSTER SETSLOT 449 MIGRATING n4
  - 25s: admin n4 CLUSTER SETSLOT 449 NODE n4
  - 30s: expect owner of slot 449 answers GET {k2}b -> nil
