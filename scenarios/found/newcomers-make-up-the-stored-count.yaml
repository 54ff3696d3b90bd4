# A new replica has stored the number of voters but not their names, and meets two newcomers behind
# a cut.
#
# Source: the mutation of a scenario.
#
# Shows: it took them for the voters that it had known.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomers make up the stored count
version: 1
source: the mutation of a scenario
shows: it took them for the voters that it had known
holds: at most one node serves writes of a slot
seed: 420
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {voters: all, node-timeout: 1000ms, coordination: epoch-vote}
timeline:
  - 0s: partition n1 n2 | n3 n4 n5
  - 0s: join n4
  - 0s: power off n3 restart after 0s
  - 1s: join n5
  - 1s: failover n3 force
always:
  - at most one node serves writes of a slot
