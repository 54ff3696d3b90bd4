# A wiped shard searches for moved keys, and runs lww for a while. A client deletes a moved key at the other member.
# The primary did not know of that, and fetched the key.
#
# Source: a review of the code.
#
# Shows: no keys come back to a search that has met lww.
#
# Must hold: the deleted key stays deleted.

scenario: search for moved keys spans lww
version: 1
source: a review of the code
shows: no keys come back to a search that has met lww
holds: the deleted key stays deleted
seed: 1
run: 28s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2, c: n3, d: n5, e: n6}
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET {k2}b old
  - 2s: admin n2 CLUSTER SETSLOT 449 IMPORTING n1
  - 2.1s: admin n1 CLUSTER SETSLOT 449 MIGRATING n2
  - 2.2s: expect n1 answers MIGRATE 10.0.0.2 7000 {k2}b 0 5000 -> OK
  - 3s: kill n2
  - 4s: kill n1 n4 losing disk restart after 100ms
  - 9s: admin n1 n4 CONFIG SET active-replica yes
  - 13s: expect n4 answers DEL {k2}b -> 0
  - 15s: admin n1 n4 CONFIG SET active-replica no
  - 20s: start n2
  - 27s: expect n1 answers GET {k2}b -> nil
