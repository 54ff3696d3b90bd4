# A primary without slots is its own only seed, and restarts without its list of members. The only
# voter is cut off from it.
#
# Source: hunt --owners.
#
# Shows: it takes itself for the one voter that it has stored, and serves a slot of that voter.
#
# Must hold: it takes no slot until it has found its cluster again.

scenario: node without config takes itself for the voter
version: 1
source: hunt --owners
shows: it takes itself for the one voter that it has stored, and serves a slot of that voter
holds: it takes no slot until it has found its cluster again
seed: 1
run: 5s
cluster:
  nodes: n1 n2
  shards: 2 x 1 primary
  slots: {b: 0..16383}
  seeds: n1
  settings: {node-timeout: 500ms}
timeline:
  - 0s: partition n1 | n2
  - 2s: kill n1 losing config restart after 0s
  - 2.3s: admin n1 CLUSTER SETSLOT 8195 NODE n1
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
