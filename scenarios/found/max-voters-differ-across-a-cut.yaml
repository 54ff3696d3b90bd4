# Two primaries restart with a lower `max-voters`, and are cut off before the others have it.
#
# Source: a directed trial.
#
# Shows: they took themselves for all voters, and served beside their successors.
#
# Must hold: no slot has two owners, and failovers work again after the last restart.

scenario: max voters differ across a cut
version: 1
source: a directed trial
shows: they took themselves for all voters, and served beside their successors
holds: no slot has two owners, and failovers work again after the last restart
seed: 1
run: 40s
cluster:
  nodes: n1..n10
  shards: 5 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
timeline:
  - 2s: restart n2 with max-voters=3
  - 5s: restart n4 with max-voters=3
  - 10s: partition n2 n4 | n1 n3 n5..n10 for 6s
  - 18s: restart replicas with max-voters=3
  - 22s: restart primaries with max-voters=3
  - 30s: kill n1
always:
  - at most one node serves writes of a slot
finally:
  - slots of shard a served
