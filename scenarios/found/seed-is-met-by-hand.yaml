# The only seed loses its disk, and stays down. An operator forgets its old id, and sends CLUSTER MEET
# with its address too early.
#
# Source: hunt --mistakes, seed 1507551.
#
# Shows: the end of the MEET also takes the address out of the seeds, so the two nodes never meet.
#
# Must hold: a node asks its seeds also after a MEET with their addresses.

scenario: seed is met by hand
version: 1
source: hunt --mistakes, seed 1507551
shows: the end of the MEET also takes the address out of the seeds, so the two nodes never meet
holds: a node asks its seeds also after a MEET with their addresses
seed: 1
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  seeds: n2
  settings: {node-timeout: 1s}
timeline:
  - 0s: kill n2 losing id  restart after 4s
  - 1s: forget old ids on n1
  - 2s: meet n2 via n1
eventually:
  - within 9s of 0s: all views agree
