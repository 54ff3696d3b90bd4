# Two primaries restart with the settings for three Raft voters, and are cut off before the switch.
#
# Source: a directed trial.
#
# Shows: they take themselves for all voters, and serve beside their successors.
#
# Must hold: a node counts the previous voters until it has the log.

scenario: switch with fewer voters
version: 1
source: a directed trial
shows: they take themselves for all voters, and serve beside their successors
holds: a node counts the previous voters until it has the log
seed: 1
run: 11s
cluster:
  nodes: n1..n10
  shards: 5 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
timeline:
  - 2s: restart n2 with coordination=raft max-voters=3
  - 3s: restart n4 with coordination=raft max-voters=3
  - 4s: restart n2
  - 6s: partition n2 n4 | n1 n3 n5..n10
always:
  - at most one node serves writes of a slot
