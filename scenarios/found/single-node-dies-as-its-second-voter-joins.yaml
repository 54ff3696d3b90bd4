# A single node stores that it has a second voter, and dies before it has stored the members.
#
# Source: the hunt.
#
# Shows: it stores the id of that voter first, and so admits it again.
#
# Must hold: the shard is served without an operator.

scenario: single node dies as its second voter joins
version: 1
source: the hunt
shows: it stores the id of that voter first, and so admits it again
holds: the shard is served without an operator
seed: 1..3
run: 12s
cluster:
  nodes: n1..n2
  shards: {a: n1}
  spares: n2
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 2s: tear n1 next state write at byte 99999999 restart after 2s
  - 3s: join n2 as replica of shard a
  - 11s: expect n1 answers SET k 1 -> OK
always:
  - at most one node serves writes of a slot
