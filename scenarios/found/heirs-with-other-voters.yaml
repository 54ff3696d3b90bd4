# Two groups of a cache count different voters, and a cut leaves each with its own majority.
#
# Source: the hunt, shrunk.
#
# Shows: one side elects a replica, and the other would inherit the same slots.
#
# Must hold: no node inherits slots while a member has another `voters`.

scenario: heirs with other voters
version: 1
source: the hunt, shrunk
shows: a cache whose members count different voters
holds: one node serves each slot
seed: 1..10
run: 10s

cluster:
  nodes: n1..n7
  shards: {a: n1..n3, b: n4, c: n5..n7}
  settings: {node-timeout: 500ms, appendfsync: no, replication: cache}

timeline:
  - 0s:    restart n1 n3 n5..n7 with voters=all
  - 0s:    failover n2
  - 0s:    restart n4
  - 1.02s: stop n5 gracefully restart after 1s
  - 3.23s: partition n1 n3 n5 n7 | n2 n4 n6 for 1.27s

always:
  - at most one node serves writes of a slot
