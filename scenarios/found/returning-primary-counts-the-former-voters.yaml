# Two of five primaries are forgotten behind a cut. Later one of the other three gets to their side,
# and admits them after their ban. The remaining two take a slot of theirs.
#
# Source: a directed search.
#
# Shows: the two have missed their removal, and count a majority of the former five voters.
#
# Must hold: a voter grants a returning node no lease before a majority knows of it.

scenario: returning primary counts the former voters
version: 1
source: a directed search
shows: the two have missed their removal, and count a majority of the former five voters
holds: a voter grants a returning node no lease before a majority knows of it
seed: 1
run: 10s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, forget: 1s}
timeline:
  - 0s: partition n1 n5 | n2..n4 as first
  - 1s: forget n1 n5 on n3
  - 4s: isolate n3 for 2s
  - 4s: partition n1 n3 n5 | n2 n4
  - 4s: heal first
  - 5s: admin n2 CLUSTER SETSLOT 16383 NODE n2
always:
  - at most one node serves writes of a slot
