# With `voters: all`, a new node restarts before any seed has answered, and gets ADDSLOTS.
#
# Source: the mutation of a scenario.
#
# Shows: it had stored itself as the only voter, so it took a slot that had an owner.
#
# Must hold: at most one node serves writes of a slot.

scenario: restarted joiner counts its own vote
version: 1
source: the mutation of a scenario
shows: it had stored itself as the only voter, so it took a slot that had an owner
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1
  settings: {coordination: epoch-vote, node-timeout: 1s, voters: all}
timeline:
  - 0s: join n6
  - 0s: isolate n6
  - 2s: power off n6 restart after 0s
  - 3s: admin n6 CLUSTER SET-CONFIG-EPOCH 5
  - 3s: admin n6 CLUSTER ADDSLOTS 3300
always:
  - at most one node serves writes of a slot
