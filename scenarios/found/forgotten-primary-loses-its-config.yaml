# A forgotten primary restarts without its list of the other nodes, gets a FORGET, and restarts with
# another setting for the voters.
#
# Source: orrery hunt --owners.
#
# Shows: the command has stored an empty list, so the node takes itself for the only voter.
#
# Must hold: at most one node serves writes of a slot.

scenario: forgotten primary loses its config
version: 1
source: orrery hunt --owners
shows: the command has stored an empty list, so the node takes itself for the only voter
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n6 n8
  shards: {a: n1 n2, b: n3, c: n4, d: n5 n6}
  settings: {node-timeout: 500ms, appendfsync: always, replication: async, replica-validity: 1s}
  spares: n8
  seeds: n3 n6
timeline:
  - 0s:   join n8
  - 0s:   forget n6 on n1
  - 1.5s: forget n5 on n1
  - 2s:   forget n1 on n8
  - 2.2s: kill n1 losing config restart after 0s
  - 2.3s: forget n6 on n1
  - 2.4s: restart n1 with voters=all
always:
  - at most one node serves writes of a slot
