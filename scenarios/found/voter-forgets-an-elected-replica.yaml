# All members vote. A voter with a full disk renews the lease of an elected replica, and restarts. It granted a lease
# to the old primary at once, so both served.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: voter forgets an elected replica
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 12s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {coordination: epoch-vote, voters: all, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 2s: isolate n1 for 4s
  - 2s: disk full n5 for 4s
  - when n2 is promoted: cut n4 <-> n2 n3 n5 for 3s once
  - 5.5s: cut n4 <-> n5 for 500ms
  - 5.5s: cut n1 n4 <-> n2 n3 for 3.5s
  - 6s: cut n5 <-> n2 n3 for 3s
  - 6s: kill n5 restart after 0s
always:
  - at most one node serves writes of a slot
