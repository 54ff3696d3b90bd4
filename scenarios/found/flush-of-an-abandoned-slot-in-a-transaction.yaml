# A transaction flushes a source that has abandoned a move, and writes a key. It ran although the replica did not know
# that the move is outdated, so a failover could bring flushed keys back.
#
# Source: a review of the code.
#
# Shows: a flush in a transaction waits for the table of moves.
#
# Must hold: the transaction is refused, and the moved key comes back.

scenario: flush of an abandoned slot in a transaction
version: 1
source: a review of the code
shows: a flush in a transaction waits for the table of moves
holds: the transaction is refused, and the moved key comes back
seed: 1
run: 25s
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
  - 6.9s: power off n5 restart after 5s
  - 7s: expect n1 answers MULTI, FLUSHALL, SET f 1, EXEC -> *TRYAGAIN*
  - 18s: start n4
  - 23s: expect n1 answers GET {b}x -> old, GET b -> old
