# Two of five nodes are forgotten, and run on. One of the other three restarts behind a cut, where
# only those two reach it, and admits them after their ban.
#
# Source: a directed search.
#
# Shows: it takes them for old voters that it had not heard of, and has a majority with them.
#
# Must hold: members that a node admits after its restart are new voters.

scenario: restarted voter counts returning nodes
version: 1
source: a directed search
shows: it takes them for old voters that it had not heard of, and has a majority with them
holds: members that a node admits after its restart are new voters
seed: 3
run: 6s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, replication: cache, voters: all, forget: 1s}
timeline:
  - 0s: forget n1 n4 on n3
  - 2s: partition n1 n2 n4 | n3 n5
  - 2s: kill n2 restart after 0s
always:
  - at most one node serves writes of a slot
