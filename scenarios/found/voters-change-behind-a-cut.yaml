# Two primaries are cut off from a large shard, and then restart with `voters: primaries`. An
# operator gives that shard one of their slots.
#
# Source: a directed search.
#
# Shows: the two form a majority under a rule of which the taker has never heard.
#
# Must hold: a node uses a new `voters` only when all members have heard of it.

scenario: voters change behind a cut
version: 1
source: a directed search
shows: the two form a majority under a rule of which the taker has never heard
holds: a node uses a new `voters` only when all members have heard of it
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 1s: partition n1 n2 n3 | n4 n5 for 8s
  - 1.5s: restart n4 n5 with voters=primaries
  - 3s: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 11s: expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
