# A cache forgets its `async` replica, and restarts before most voters have stored the ban. The cache went on with its
# move, so the replica could be elected with the moved key.
#
# Source: a review of the code.
#
# Shows: a cache stores that a banned mate keeps data.
#
# Must hold: no key moves before the voters have stored the ban.
#
# With `coordination: raft` the result differs: the full disks hold up the FORGET, so the cache refuses the MIGRATE.

scenario: cache restarts after the ban of an async replica
version: 1
source: a review of the code
shows: a cache stores that a banned mate keeps data
holds: no key moves before the voters have stored the ban
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2, c: n3, d: n5, e: n6}
  settings: {node-timeout: 2s, appendfsync: always, n1: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 2s: isolate n4 for 9s
  - 2s: disk full n3 n5 n6 for 6s
  - 2.1s: forget n4 on n1
  - 2.5s: restart n1
  - 3s: restart n1
  - 4s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 4.5s: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 5.4s: admin n1 MIGRATE 10.0.0.2 7000 {06S}d 0 1000
  - 5.6s: expect n1 answers GET {06S}d -> old
