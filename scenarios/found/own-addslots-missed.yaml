# A primary dies just after its ADDSLOTS, and another node frees the slot.
#
# Source: a directed trial.
#
# Shows: the last owner keeps its keys, though it has missed two changes.
#
# Must hold: the key is still there.

scenario: own addslots missed
version: 1
source: a directed trial
shows: the last owner keeps its keys, though it has missed two changes
holds: the key is still there
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n5, c: n3, d: n4}
  slots: {a: 0..3300, b: 3301..5000, c: 5001..9999, d: 10000..16383}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 2s: expect n1 answers SET b v
  - 5s: expect n1 answers CLUSTER DELSLOTS 3300
  - 6s: admin n1 CLUSTER ADDSLOTS 3300
  - 6001ms: kill n1 losing unsynced restart after 10s
  - 11s: admin n2 CLUSTER DELSLOTS 3300
  - 20s: expect n1 answers CLUSTER ADDSLOTS 3300
  - 25s: expect n1 answers GET b -> v
