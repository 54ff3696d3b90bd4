# Two members are forgotten behind a cut, where a newcomer has joined them. One of the three
# remaining voters changes sides, and admits the two again after their ban.
#
# Source: a directed search.
#
# Shows: to the newcomer the two never left, so it counts the five former voters, and is elected.
#
# Must hold: a member that returns is a new voter.

scenario: readmitted voters outvote the remaining ones
version: 1
source: a directed search
shows: to the newcomer the two never left, so it counts the five former voters, and is elected
holds: a member that returns is a new voter
seed: 2
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1..n5}
  spares: n6
  settings: {node-timeout: 300ms, voters: all, forget: 1s}
timeline:
  - 0s: partition n1 n5 n6 | n2..n4 as first
  - 0s: join n6 as replica of a
  - 800ms: forget n1 n5 on n3
  - 900ms: partition n1 n4..n6 | n2 n3
  - 900ms: heal first
always:
  - at most one node serves writes of a slot
