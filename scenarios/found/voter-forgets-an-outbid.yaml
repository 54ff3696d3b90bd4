# A voter with a full disk grants leases to a primary that has outbid the one it has stored. After a restart it
# granted a lease to the stored one at once, so both served.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: voter forgets an outbid
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {coordination: epoch-vote, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 1.9s: cut n3 <-> n2 for 6.1s
  - 1.9s: cut n3 <-> n4 for 4s
  - 2s: failover n4
  - when n4 is promoted: cut n1 <-> n4 for 8s once
  - when n4 is promoted: cut n1 <-> n2 for 1.95s once
  - 2.5s: cut n2 <-> n4 for 5.5s
  - 3s: disk full n2 for 5s
  - when n1 traces promoted: cut n1 <-> n3 for 6s once
  - 8s: cut n1 <-> n2 for 2s
  - 8s: kill n2 restart after 0s
always:
  - at most one node serves writes of a slot
