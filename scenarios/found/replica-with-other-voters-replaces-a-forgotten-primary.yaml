# All nodes vote, and n1 has its lease from its replica. That replica restarts with votes for primaries
# only, and an operator forgets n1.
#
# Source: orrery hunt --owners.
#
# Shows: the replica needs only the vote of n3 now, which has granted n1 nothing.
#
# Must hold: at most one node serves writes of a slot.

scenario: replica with other voters replaces a forgotten primary
version: 1
source: orrery hunt --owners
shows: the replica needs only the vote of n3 now, which has granted n1 nothing
holds: at most one node serves writes of a slot
seed: 1
run: 5s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 0s:    cut n1 <-> n3
  - 600ms: restart n2 with voters=primaries
  - 770ms: forget n1 on n3
always:
  - at most one node serves writes of a slot
