# Two of five caches are cut off, and lose their slots and votes. One of the remaining three loses
# its list of members, and restarts on their side.
#
# Source: a directed search.
#
# Shows: it learns the old map from the two, and gives them a majority of the former voters.
#
# Must hold: it grants no lease until most other voters have told it the map, also after another
# restart.

scenario: voter without config learns an old map
version: 1
source: a directed search
shows: it learns the old map from the two, and gives them a majority of the former voters
holds: it grants no lease until most other voters have told it the map, also after another restart
seed: 1
run: 8s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, replication: cache}
timeline:
  - 0s: partition n1..n3 | n4 n5 as first
  - 1s: partition n1 n2 | n3..n5
  - 1s: heal first
  - 1s: kill n3 losing config restart after 0s
  - 4s: restart n3
always:
  - at most one node serves writes of a slot
