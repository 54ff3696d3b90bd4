# Two of five voters were forgotten. Later the primary restarts twice behind a cut, without its list of
# the other nodes.
#
# Source: a directed search.
#
# Shows: it takes the two tombstones for the voters that it lacks, and serves alone beside its
# successor.
#
# Must hold: at most one node serves writes of a slot.

scenario: tombstones make up the stored voters
version: 1
source: a directed search
shows: it takes the two tombstones for the voters that it lacks, and serves alone beside its successor
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1..n5}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 0s: kill n4 n5
  - 1s: forget n4 on n1
  - 2s: forget n5 on n1
  - 4s: isolate n1
  - 4s: kill n1 losing config restart after 0s
  - 7s: restart n1
always:
  - at most one node serves writes of a slot
