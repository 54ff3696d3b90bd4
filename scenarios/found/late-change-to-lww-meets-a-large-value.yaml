# The Raft log allows the change to `lww` while a MIGRATE holds it up. The setting is taken back, and a client writes
# a value above 2 MiB.
#
# Source: a review of the code.
#
# Shows: the shard changes when the MIGRATE ends, and drops that value.
#
# Must hold: the change waits.

scenario: late change to lww meets a large value
version: 1
source: a review of the code
shows: the shard changes when the MIGRATE ends, and drops that value
holds: the change waits
seed: 1
run: 14s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 6s, appendfsync: always, coordination: raft}
timeline:
  - 1s: expect n1 answers SET {b}moved 1 -> OK
  - 1.5s: admin n2 CONFIG SET active-replica yes
  - 2s: pause n3 n4 n6 for 500ms
  - 2s: pause n5 for 2.4s
  - 2.1s: admin n1 CONFIG SET active-replica yes
  - 2.3s: admin n1 MIGRATE 10.0.0.5 7000 {b}moved 0 3000
  - 3.2s: admin n1 n2 CONFIG SET active-replica no
  - 3.5s: expect n1 answers SETRANGE {b}large 3000000 x -> 3000001
  - 13s: expect n1 answers STRLEN {b}large -> 3000001
