# A node joins a shard and is elected while the disk of a voter is full. The voter renewed its lease, restarted
# without knowing it as a member of that shard, and granted a lease to the old primary.
#
# Source: a review of the code.
#
# Shows: a voter grants a lease only to a primary that it has stored.
#
# Must hold: one node serves.

scenario: voter forgets a primary from another shard
version: 1
source: a review of the code
shows: a voter grants a lease only to a primary that it has stored
holds: one node serves
seed: 1
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n3 n2}
  settings: {coordination: epoch-vote, voters: all, node-timeout: 1s}
network:
  default: latency 5ms
timeline:
  - 0.5s: disk full n3 for 5.5s
  - 0.6s: admin n2 CLUSTER REPLICATE n1
  - 2s: failover n2
  - when n2 is promoted: isolate n1 for 3.9s once
  - 5.9s: cut n1 <-> n2 for 3.1s
  - 5.9s: cut n1 <-> n3 for 100ms
  - 6s: cut n2 <-> n3 for 3s
  - 6s: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot
