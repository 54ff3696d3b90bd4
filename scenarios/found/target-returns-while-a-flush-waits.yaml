# A source has abandoned a move, and a flush waits for its slow replica. The target returns meanwhile. The source
# began the rollback, whose key arrived after the flush.
#
# Source: a review of the code.
#
# Shows: a waiting flush holds up the rollback.
#
# Must hold: the flushed key does not return.

scenario: target returns while a flush waits
version: 1
source: a review of the code
shows: a waiting flush holds up the rollback
holds: the flushed key does not return
seed: 1
run: 16s
disk: {default: sync 1ms, n5: sync 200ms}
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
  - 7s: expect n1 answers FLUSHALL -> OK
  - 7.01s: start n4
  - 15s: expect n1 answers GET {b}x -> nil, GET b -> nil
