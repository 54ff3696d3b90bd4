# Two primaries restart with `voters: primaries` behind a cut, and lose a slot there. Then the cut heals.
#
# Source: a review of the code.
#
# Shows: they form a majority as soon as all have answered, before they hear of the loss.
#
# Must hold: they first have the slot map of each member.

scenario: voters change ends before the map arrives
version: 1
source: a review of the code
shows: they form a majority as soon as all have answered, before they hear of the loss
holds: they first have the slot map of each member

seed: 16
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 500ms, voters: all}
network:
  default: latency exp 5ms
timeline:
  - 1s: partition n1 n2 n3 | n4 n5 for 8s
  - 1.5s: restart n4 n5 with voters=primaries
  - 3s: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 11s: expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
