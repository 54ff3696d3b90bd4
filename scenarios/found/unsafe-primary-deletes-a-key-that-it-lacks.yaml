# A forgotten replica misses the change to lww, and is promoted unsafely. A client deletes a key that it lacks.
#
# Source: orrery hunt, seed 5006279.
#
# Shows: the old primary brought the key back, and no ledger listed the delete.
#
# Must hold: the ledger lists it.
#
# With `coordination: raft` the result differs: the replica learns of the change from the log, and begins lww
# before it serves. So its deletes hold, and the ledger has nothing to list.

scenario: unsafe primary deletes a key that it lacks
version: 1
source: orrery hunt, seed 5006279
shows: the old primary brought the key back, and no ledger listed the delete
holds: the ledger lists it
seed: 1
run: 23s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, appendfsync: always, voters: all, unsafe-promotion: yes}
timeline:
  - 0s: isolate n2 for 5s
  - 1s: expect n1 answers SET {b}key 1, HSET {b}hash field 1
  - 5s: forget n2 on n3
  - 5s: admin n1 CONFIG SET active-replica yes
  - 10s: power off n1 restart after 10s
  - 13s: meet n2 via n3
  - 18s: expect n2 answers DEL {b}key -> 0, HDEL {b}hash field -> 0
  - 22s: expect n2 answers GET {b}key -> 1, CLUSTER LEDGER -> *{b}key*{b}hash*field*
  - 22s: expect n2 answers INFO stats -> *ledger_incomplete_from:1*
