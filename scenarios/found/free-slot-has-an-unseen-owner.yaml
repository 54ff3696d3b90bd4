# A slot that a primary has given up is added, used and given up again while that primary is cut off.
#
# Source: a review of the code.
#
# Shows: ADDSLOTS brought a deleted key back.
#
# Must hold: the primary drops its old keys.

scenario: free slot has an unseen owner
version: 1
source: a review of the code
shows: ADDSLOTS brought a deleted key back
holds: the primary drops its old keys
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n2 answers SET b old, CLUSTER DELSLOTS 3300
  - 2s: isolate n2 for 700ms
  - 2.1s: admin n3 CLUSTER ADDSLOTS 3300
  - 2.3s: expect n3 answers SET b new, DEL b -> 1
  - 2.4s: admin n3 CLUSTER DELSLOTS 3300
  - 6s: admin n2 CLUSTER ADDSLOTS 3300
  - 10s: expect owner of slot 3300 answers GET b -> nil
