# Two primaries count only primaries as voters, and are cut off from the others. A node joins those
# others, and is given one of the slots.
#
# Source: a directed search.
#
# Shows: the newcomer has never heard the owner, so only its peers can tell it that the voters
# differ.
#
# Must hold: the newcomer serves the slot only when the owner has heard of it.

scenario: newcomer takes a slot from other voters
version: 1
source: a directed search
shows: the newcomer has never heard the owner, so only its peers can tell it that the voters differ
holds: the newcomer serves the slot only when the owner has heard of it
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4, c: n5}
  spares: n6
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 1s: restart n4 with voters=primaries
  - 1.5s: restart n5 with voters=primaries
  - 3s: partition n1 n2 n3 n6 | n4 n5 for 6s
  - 4s: join n6
  - 5.5s: admin n6 CLUSTER SETSLOT 7365 NODE n6
  - 11s: expect n6 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
