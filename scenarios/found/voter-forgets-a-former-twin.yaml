# A node that once claimed an epoch beside another one is elected while the disk of a voter is full. The voter took
# that claim for stored, restarted, and granted a lease to the old primary.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: voter forgets a former twin
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 17s
cluster:
  nodes: n1..n3
  shards: {a: n3 n1 n2}
  settings: {coordination: epoch-vote, voters: all, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 1s: isolate n1 for 200ms
  - 1s: cut n2 <-> n3 for 250ms
  - 1s: cut n2 -> n1 for 800ms
  - 1s: cut n1 -> n2 for 500ms
  - 1.05s: failover n1 takeover
  - 1.05s: failover n2 takeover
  - 7.9s: disk full n3 for 4.1s
  - 8s: failover n2
  - 8.034s: isolate n1 for 3.87s
  - 11.9s: cut n1 <-> n2 for 3.1s
  - 11.9s: cut n1 <-> n3 for 100ms
  - 12s: cut n2 <-> n3 for 3s
  - 12s: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot
