# All nodes restart, and the clock of the target of a move is an hour ahead. The move is rolled back before a third
# node corrects it.
#
# Source: a review of the code.
#
# Shows: the rollback deletes a key that only seems expired.
#
# Must hold: the key returns with its deadline.

scenario: rollback meets a clock in doubt
version: 1
source: a review of the code
shows: the rollback deletes a key that only seems expired
holds: the key returns with its deadline
seed: 1
run: 30s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
timeline:
  - 500ms: expect n1 answers SET {06S}k v EX 600
  - 500ms: expect n2 answers SET k v EX 600
  - 600ms: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 700ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1s: expect n1 answers MIGRATE 10.0.0.2 7000 {06S}k 0 1000 -> OK
  - 2s: kill n1 n2 restart after 1s
  - 2s: kill n3 restart after 10s
  - 2500ms: clock n2 wall jump 3600s
  - 8s: expect n1 answers CLUSTER SETSLOT 0 STABLE -> OK
  - 25s: expect n2 answers GET k -> v
  - 25s: expect n1 answers GET {06S}k -> v
