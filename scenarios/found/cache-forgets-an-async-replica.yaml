# A cache forgets its `async` replica while most voters have full disks, and moves a key. The voters restart without
# the ban and elect the replica, which moved the deleted key again.
#
# Source: a review of the code.
#
# Shows: the moves of a cache wait for the ban of a replica that keeps data.
#
# Must hold: the target changes no moved key before the ban is stored.

scenario: cache forgets an async replica
version: 1
source: a review of the code
shows: the moves of a cache wait for the ban of a replica that keeps data
holds: the target changes no moved key before the ban is stored
seed: 1
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2, c: n3, d: n5, e: n6}
  settings: {node-timeout: 2s, appendfsync: always, n1: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 2s: isolate n4 for 4s
  - 2s: disk full n3 n5 n6 for 3s
  - 2.1s: forget n4 on n1
  - 2.4s: admin n1 MIGRATE 10.0.0.2 7000 {06S}d 0 1000
  - 2.6s: expect n2 answers ASKING, DEL {06S}d -> TRYAGAIN
  - 9s: expect n2 answers ASKING, DEL {06S}d -> 1
