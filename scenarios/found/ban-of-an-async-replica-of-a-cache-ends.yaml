# A cache forgets its `async` replica, and the ban ends before most voters have stored it. The cache went on with its
# move, so the replica could be elected with the moved key.
#
# Source: a review of the code.
#
# Shows: the moves of a cache also wait after the end of such a ban.
#
# Must hold: the target changes no moved key before the voters have stored their members.
#
# With `coordination: raft` the result differs: the full disks hold up the FORGET, so the cache refuses the MIGRATE.

scenario: ban of an async replica of a cache ends
version: 1
source: a review of the code
shows: the moves of a cache also wait after the end of such a ban
holds: the target changes no moved key before the voters have stored their members
seed: 1
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2, c: n3, d: n5, e: n6}
  settings: {node-timeout: 2s, forget: 1s, appendfsync: always, n1: {replication: cache}}
timeline:
  - 500ms: expect n1 answers SET {06S}k old, SET {06S}d old
  - 800ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 850ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 2s: isolate n4 for 9s
  - 2s: disk full n3 n5 n6 for 6s
  - 2.1s: forget n4 on n1
  - 4.4s: admin n1 MIGRATE 10.0.0.2 7000 {06S}d 0 1000
  - 4.6s: expect n2 answers ASKING, DEL {06S}d -> TRYAGAIN
