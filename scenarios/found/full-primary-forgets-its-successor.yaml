# All members vote. A primary with a full disk hands over, grants leases to its successor, and restarts as primary. It
# counted its own vote at once, so both served.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: full primary forgets its successor
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {coordination: epoch-vote, voters: all, node-timeout: 1s}
timeline:
  - 0s:     disk full n1 for 3s
  - 0s:     cut n1 <-> n3 for 3s
  - 1.982s: cut n2 -> n3
  - 3s:     cut n1 <-> n2
  - 3s:     kill n1 restart after 0s
always:
  - at most one node serves writes of a slot
