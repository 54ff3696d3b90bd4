# A drained primary is reset, and adds a slot that its configuration names.
#
# Source: a review of the code.
#
# Shows: it joined the cluster of its seeds again, and took the slot from its owner.
#
# Must hold: the owner keeps the slot and its keys.

scenario: reset primary adds a configured slot
version: 1
source: a review of the code
shows: it joined the cluster of its seeds again, and took the slot from its owner
holds: the owner keeps the slot and its keys
seed: 1..2
run: 10s
cluster:
  nodes: n1..n2
  shards: {a: n1, b: n2}
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 1s: expect n1 answers SET b old
  - 1.5s: admin n2 CLUSTER MIGRATION IMPORT 0 8191
  - 4s: forget n1 on n2
  - 5s: expect n1 answers CLUSTER RESET SOFT, CLUSTER ADDSLOTS 3300
  - 9s: expect n2 answers GET b -> old
always:
  - at most one node serves writes of a slot
