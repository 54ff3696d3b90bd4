# A primary searches for moved keys, and its replica has a full disk. The first delete of a group of slots waits until
# the replica has the table that tells of it.
#
# Source: a review of the code.
#
# Shows: that wait ends after a moment.
#
# Must hold: deletes succeed.

scenario: deletes during a search beside a full replica
version: 1
source: a review of the code
shows: that wait ends after a moment
holds: deletes succeed
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 2s, appendfsync: everysec, coordination: epoch-vote}
network:
  default: latency 1ms
timeline:
  - 1s: expect n3 answers SET {c}k 1, SET {c}j 1
  - 3s: kill n1
  - 8s: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 15s: disk full n4
  - 17s: expect n3 answers DEL {c}k -> 1
  - 25s: expect n3 answers SET {c}x 1, DEL {c}j -> 1
