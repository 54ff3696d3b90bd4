# The target of a cache fails over during a rollback.
#
# Source: a sweep of the moments of a cut.
#
# Shows: its replica had missed the return of a key, and returned it again after a client had
# deleted it at the source.
#
# Must hold: the successor drops the keys of the open slot, and the delete lasts.

scenario: cache returns key twice
version: 1
source: a sweep of the moments of a cut
shows: a deleted key returns
holds: the successor drops its copies
seed: 1
run: 6s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 500ms, appendfsync: always, replication: cache}
timeline:
  - 800ms:  admin n2 CLUSTER SETSLOT 5458 IMPORTING n1
  - 850ms:  admin n1 CLUSTER SETSLOT 5458 MIGRATING n2
  - 900ms:  expect n2 answers ASKING, SET kv:51008 old
  - 1s:     cut n2 <-> n4
  - 2s:     admin n1 CLUSTER SETSLOT 5458 STABLE
  - 2200ms: expect n1 answers DEL kv:51008 -> 1
  - 2300ms: isolate n2
  - 5s:     expect n1 answers GET kv:51008 -> nil
always:
  - the data model explains every answer and the final data
