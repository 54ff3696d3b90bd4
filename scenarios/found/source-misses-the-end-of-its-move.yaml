# The source of a move dies at the hand-over, and the target later gives the slot up.
#
# Source: a review of the code.
#
# Shows: the source kept its copy, and ADDSLOTS brought a deleted key back.
#
# Must hold: the source drops its copy.

scenario: source misses the end of its move
version: 1
source: a review of the code
shows: the source kept its copy, and ADDSLOTS brought a deleted key back
holds: the source drops its copy
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n2 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches handing-over +1ms: kill n2 restart after 10s once
  - 6s: expect n1 answers DEL b -> 1
  - 7s: expect n1 answers CLUSTER DELSLOTS 3300
  - 16s: admin n2 CLUSTER ADDSLOTS 3300
  - 20s: expect n2 answers GET b -> nil
