# Three of five caches are forgotten just after the cluster has formed, and run on. After their bans
# they reach each other first.
#
# Source: a directed search.
#
# Shows: each takes the answer of another for its admission, and one serves its old slots.
#
# Must hold: the answer of a forgotten node ends no ban while other members are silent.

scenario: forgotten nodes end their own bans
version: 1
source: a directed search
shows: each takes the answer of another for its admission, and one serves its old slots
holds: the answer of a forgotten node ends no ban while other members are silent
seed: 4557
run: 4s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, replication: cache, process-grace: 100ms, voters: all, forget: 0s}
timeline:
  - 0s: forget n1 n2 n4 on n5
always:
  - at most one node serves writes of a slot
