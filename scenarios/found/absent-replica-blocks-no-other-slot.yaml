# A primary exports a slot while its replica is off, and later adds another slot.
#
# Source: a directed trial.
#
# Shows: only the exported slots wait for the replica.
#
# Must hold: ADDSLOTS succeeds.

scenario: absent replica blocks no other slot
version: 1
source: a directed trial
shows: only the exported slots wait for the replica
holds: ADDSLOTS succeeds
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  slots: {a: 0..3999, b: 4000..5999, c: 6000..7999, d: 8000..16383}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b v
  - 2s: power off n2
  - 5s: admin n3 CLUSTER MIGRATION IMPORT 3300 3300
  - 10s: expect n4 answers CLUSTER DELSLOTS 7000
  - 30s: expect n1 answers CLUSTER ADDSLOTS 7000
