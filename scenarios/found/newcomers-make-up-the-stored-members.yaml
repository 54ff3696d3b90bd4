# n1 loses the file that lists all the other members, and restarts behind a cut. Three new nodes join
# it there, and all nodes vote.
#
# Source: orrery hunt --owners.
#
# Shows: n1 takes the new nodes for its former voters, and serves beside its successor.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomers make up the stored members
version: 1
source: orrery hunt --owners
shows: n1 takes the new nodes for its former voters, and serves beside its successor
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  spares: n5..n7
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     partition n1 n5 n6 n7 | n2 n3 n4
  - 0s:     kill n1 losing config restart after 0s
  - 1s:     join n5
  - 1s:     join n6
  - 1s:     join n7
always:
  - at most one node serves writes of a slot
