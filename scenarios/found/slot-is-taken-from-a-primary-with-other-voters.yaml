# One shard has many members, and counts all of them as voters. Two primaries count only primaries,
# and are cut off from it. An operator gives that shard one of their slots.
#
# Source: hunt --owners.
#
# Shows: each side has a majority of its own voters, so the lease of the owner never ends.
#
# Must hold: the taker serves the slot only when the owner has heard of it.

scenario: slot is taken from a primary with other voters
version: 1
source: hunt --owners
shows: each side has a majority of its own voters, so the lease of the owner never ends
holds: the taker serves the slot only when the owner has heard of it
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 1s: restart n4 with voters=primaries
  - 1.5s: restart n5 with voters=primaries
  - 3s: partition n1 n2 n3 | n4 n5 for 6s
  - 3.5s: restart n1
  - 5s: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 11s: expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
