# A slot moves away and is added again while a replica is cut off.
#
# Source: a directed trial.
#
# Shows: ADDSLOTS waits until the replica has deleted its old keys.
#
# Must hold: a deleted key stays deleted.

scenario: slot added before replica has dropped it
version: 1
source: a directed trial
shows: ADDSLOTS waits until the replica has deleted its old keys
holds: a deleted key stays deleted
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: isolate n2 for 4s
  - 2.1s: admin n3 CLUSTER MIGRATION IMPORT 3300 3300
  - 4s: expect n3 answers DEL b -> 1, CLUSTER DELSLOTS 3300
  - 5s: admin n1 CLUSTER ADDSLOTS 3300
  - 5.9s: kill n1
  - 12s: admin n2 CLUSTER ADDSLOTS 3300
  - 15s: expect n2 answers GET b -> nil
