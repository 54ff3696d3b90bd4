# A slot moves while the replicas of its source are cut off. A voter loses power just afterwards,
# and restarts on the replicas' side.
#
# Source: a directed search.
#
# Shows: the voter had forgotten the move, so a replica served the slot and undid the writes of the
# target.
#
# Must hold: the slot stays with the target.

scenario: voter forgets a move
version: 1
source: a directed search
shows: the voter had forgotten the move, so a replica served the slot and undid the writes of the target
holds: the slot stays with the target
seed: 1..2
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {voters: all, node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: partition n4 n5 | n1 n2 n3 for 2100ms
  - 4s: admin n2 CLUSTER MIGRATION IMPORT 3300 3300
  - 4050ms: expect n2 answers SET b new
  - 4100ms: partition n4 n5 n3 | n1 n2 for 3s
  - 4100ms: power off n3 restart after 0s
  - 6500ms: admin n4 n5 GET b
  - 9s: expect owner of slot 3300 answers GET b -> new
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
