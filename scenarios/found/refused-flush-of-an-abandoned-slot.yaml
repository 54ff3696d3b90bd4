# A source has abandoned a move, refuses a flush for its syntax, and dies. The target returns with the only copy of a
# key, and was told to discard it.
#
# Source: a review of the code.
#
# Shows: a flush that does not run outdates no move.
#
# Must hold: the moved key comes back.

scenario: refused flush of an abandoned slot
version: 1
source: a review of the code
shows: a flush that does not run outdates no move
holds: the moved key comes back
seed: 1
run: 16s
disk: {default: sync 1ms, n5: sync 50ms}
cluster:
  nodes: n1..n5
  shards: {a: n1 n5, b: n2, c: n3, d: n4}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old, SET {b}x old
  - 2s: admin n4 CLUSTER SETSLOT 3300 IMPORTING n1
  - 2.2s: admin n1 CLUSTER SETSLOT 3300 MIGRATING n4
  - 2.5s: expect n1 answers MIGRATE 10.0.0.4 7000 b 0 5000 -> OK
  - 3s: kill n4
  - 5s: admin n1 CLUSTER SETSLOT 3300 STABLE
  - 7s: admin n1 FLUSHALL NOW
  - 7.5s: kill n1
  - 11s: start n4
  - 15s: expect n5 answers GET {b}x -> old, GET b -> old
