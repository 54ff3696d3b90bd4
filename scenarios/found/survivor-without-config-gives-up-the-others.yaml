# Only one node is left, and it has lost its list of the others. An operator gives them up with an id of
# no node, and later restarts the survivor.
#
# Source: a trial on real nodes.
#
# Shows: the survivor goes on waiting for nodes that it cannot name.
#
# Must hold: the survivor serves its slots, also after a restart.

scenario: survivor without config gives up the others
version: 1
source: a trial on real nodes
shows: the survivor goes on waiting for nodes that it cannot name
holds: the survivor serves its slots, also after a restart
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms}
timeline:
  - 1s: kill n2 n3
  - 1s: kill n1 losing config restart after 0s
  - 3s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
  - 5s: expect n1 answers SET b x -> OK
  - 6s: restart n1
  - 9s: expect n1 answers GET b -> x
always:
  - at most one node serves writes of a slot
