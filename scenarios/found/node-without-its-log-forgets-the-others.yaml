# A primary loses its Raft log behind a cut, and its replica takes over. An operator tells the old
# primary to forget the silent nodes.
#
# Source: hunt --owners.
#
# Shows: it takes itself for the only voter, accepts the commands, and founds a second log.
#
# Must hold: a node that has lost its log refuses FORGET.

scenario: node without its log forgets the others
version: 1
source: hunt --owners
shows: it takes itself for the only voter, accepts the commands, and founds a second log
holds: a node that has lost its log refuses FORGET
seed: 1
run: 8s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {node-timeout: 500ms, coordination: raft}
timeline:
  - 1s: isolate n1
  - 1s: kill n1 losing raft restart after 0s
  - 3s: forget n2 n3 on n1
always:
  - at most one node serves writes of a slot
