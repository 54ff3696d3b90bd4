# Two of five caches are forgotten, and run on. One of the other three admits them after their ban,
# just as it is cut off with them. Then it restarts.
#
# Source: a directed search.
#
# Shows: it no longer knows that their votes are new, and has a majority with them.
#
# Must hold: nodes that have been forgotten say that their votes are new.

scenario: restart makes returning voters old
version: 1
source: a directed search
shows: it no longer knows that their votes are new, and has a majority with them
holds: nodes that have been forgotten say that their votes are new
seed: 1
run: 6s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 300ms, replication: cache, process-grace: 100ms, voters: all, forget: 1s}
timeline:
  - 500ms: forget n1 n3 on n4
  - 2.5s: partition n1..n3 | n4 n5
  - 3.5s: power off n2 restart after 0s
always:
  - at most one node serves writes of a slot
