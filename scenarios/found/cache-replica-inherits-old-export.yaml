# A slot of a cache moves away and back while the replica is cut off.
#
# Source: a directed trial.
#
# Shows: the replica drops its keys, though its table still has the first move.
#
# Must hold: a deleted key stays deleted.

scenario: cache replica inherits old export
version: 1
source: a directed trial
shows: the replica drops its keys, though its table still has the first move
holds: a deleted key stays deleted
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  slots: {a: 0..3999, b: 4000..5999, c: 6000..7999, d: 8000..16383}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: isolate n2 for 6s
  - 2.1s: admin n3 CLUSTER MIGRATION IMPORT 3300 3300
  - 4s: expect n3 answers DEL b -> 1
  - 5s: admin n1 CLUSTER MIGRATION IMPORT 3300 3300
  - 7.9s: kill n1
  - 14s: admin n2 CLUSTER ADDSLOTS 3300
  - 25s: expect owner of slot 3300 answers GET b -> nil
