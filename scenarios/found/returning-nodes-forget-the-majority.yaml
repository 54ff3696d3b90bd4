# Two of five primaries are forgotten, and run on. One of the other three is cut off with them, and
# admits them after their ban. An operator forgets the remaining two there.
#
# Source: a directed search.
#
# Shows: the two count the five former voters, and accept the command.
#
# Must hold: a node that has been forgotten counts its own vote as a new one.

scenario: returning nodes forget the majority
version: 1
source: a directed search
shows: the two count the five former voters, and accept the command
holds: a node that has been forgotten counts its own vote as a new one
seed: 1
run: 8s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, forget: 0s}
timeline:
  - 0s: admin n4 CLUSTER SETSLOT 8194 NODE n4
  - 0s: partition n1 | n5
  - 2s: forget n2 n5 on n1
  - 3s: partition n1 n4 | n2 n3 n5
  - 5s: forget n1 n4 on n5
  - 5s: admin n5 CLUSTER DELSLOTS 8194
  - 5s: admin n5 CLUSTER ADDSLOTS 8194
always:
  - at most one node serves writes of a slot
