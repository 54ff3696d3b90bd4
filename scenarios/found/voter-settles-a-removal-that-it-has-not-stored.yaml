# Two of five voters are forgotten behind a cut. One of the other three has a full disk, hands over
# to its replica, loses power, and meets the forgotten ones.
#
# Source: a random search.
#
# Shows: that voter had counted itself among those who know of the removal, and then formed the old
# majority.
#
# Must hold: a voter counts itself only when it has stored the removal.

scenario: voter settles a removal that it has not stored
version: 1
source: a random search
shows: that voter had counted itself among those who know of the removal, and then formed the old majority
holds: a voter counts itself only when it has stored the removal
seed: 1..20
run: 5s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3, c: n4, d: n5, e: n6}
  settings: {node-timeout: 300ms, process-grace: 100ms}

timeline:
  - 0s: disk full n1 for 2.25s
  - 0s: partition n1..n3 n5 | n4 n6 for 3.2s
  - 0s: forget n6 on n5
  - 1.1s: forget n4 on n3
  - 2.2s: partition n1 | n2 n3 n5
  - 2.2s: power off n1 restart after 100ms

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch
