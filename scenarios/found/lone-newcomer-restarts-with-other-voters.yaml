# A new node has never reached its seed. It restarts with another setting for the voters, and is then
# told to take a slot.
#
# Source: orrery hunt --owners.
#
# Shows: it has stored that it is the only voter, and so takes a slot of the cluster.
#
# Must hold: at most one owner per slot and version.

scenario: lone newcomer restarts with other voters
version: 1
source: orrery hunt --owners
shows: it has stored that it is the only voter, and so takes a slot of the cluster
holds: at most one owner per slot and version
seed: 1
run: 4s
cluster:
  nodes: n1
  spares: n2
  settings: {node-timeout: 500ms}
timeline:
  - 0s:   isolate n1
  - 0s:   start n2
  - 1s:   restart n2 with voters=all
  - 1.2s: admin n2 CLUSTER SETSLOT 0 NODE n2
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
