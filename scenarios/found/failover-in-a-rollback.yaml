# An operator calls a move off, and another fails its source over 2 ms later. The first question
# of the new primary has the same number as its predecessor's request for the keys.
#
# Must hold: the target answers the question, and the rollback goes on.
scenario: failover in a rollback
version: 1
source: a sweep of the offset between two commands
shows: the target takes a new question for a repeated one
holds: the keys return, and the slot is served
seed: 1..5
run: 8s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
timeline:
  - 1s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1100ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1200ms: expect n2 answers ASKING, SET {06S}a 1
  - 2s: admin n1 CLUSTER SETSLOT 0 STABLE
  - 2002ms: failover n4
  - 6s: expect primary of shard a answers GET {06S}a -> 1
finally:
  - no key is outside its shard
