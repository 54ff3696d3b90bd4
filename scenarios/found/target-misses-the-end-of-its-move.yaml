# The target of a move dies before the hand-over. The slot moves elsewhere, and is given up.
#
# Source: a review of the code.
#
# Shows: the target kept its copy, and ADDSLOTS brought a deleted key back.
#
# Must hold: the target drops its copy.

scenario: target misses the end of its move
version: 1
source: a review of the code
shows: the target kept its copy, and ADDSLOTS brought a deleted key back
holds: the target drops its copy
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n2 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches paused: kill n1 restart after 10s once
  - 6s: expect n2 answers DEL b -> 1
  - 7s: admin n3 CLUSTER MIGRATION IMPORT 3300 3300
  - 8s: expect n3 answers CLUSTER DELSLOTS 3300
  - 16s: admin n1 CLUSTER ADDSLOTS 3300
  - 20s: expect n1 answers GET b -> nil
