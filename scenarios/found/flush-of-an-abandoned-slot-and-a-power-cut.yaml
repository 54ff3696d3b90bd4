# A source closes a half-moved slot while its target is dead, and is flushed. Its replica stores the flush, but not
# that the move is outdated. Both lose power, and the replica fetched a flushed key from the returned target.
#
# Source: a review of the code.
#
# Shows: a flush waits for the table of moves.
#
# Must hold: the flushed key does not return.

scenario: flush of an abandoned slot and a power cut
version: 1
source: a review of the code
shows: a flush waits for the table of moves
holds: the flushed key does not return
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
  - 7s: admin n1 FLUSHALL
  - 7.075s: power off n1 losing data restart after 1s
  - 7.075s: power off n5 restart after 100ms
  - 11s: start n4
  - 15s: expect n5 answers GET b -> nil
