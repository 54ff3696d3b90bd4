# A new replica restarts behind a cut before it has stored the members, and meets a newcomer.
#
# Source: the mutation of a scenario.
#
# Shows: the two took themselves for all voters.
#
# Must hold: at most one node serves writes of a slot.

scenario: replica restarts before it stores members
version: 1
source: the mutation of a scenario
shows: the two took themselves for all voters
holds: at most one node serves writes of a slot
seed: 713
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {voters: all, node-timeout: 500ms, coordination: epoch-vote}
timeline:
  - 0s: partition n1 n2 | n3 n6
  - 0s: power off n3 restart after 0s
  - 0s: join n6
  - 2s: failover n3 force
always:
  - at most one node serves writes of a slot
