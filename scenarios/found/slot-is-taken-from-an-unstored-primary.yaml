# A voter with a full disk renews the lease of a primary that it has not stored, and restarts. The stored primary is
# dead, so it let SETSLOT take a slot that the other one still served.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: slot is taken from an unstored primary
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves

seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {coordination: epoch-vote, node-timeout: 1s, process-grace: 0s}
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
  - 6.5s: kill n4
  - 8.15s: admin n3 CLUSTER SETSLOT 3300 NODE n3
always:
  - at most one node serves writes of a slot
