# A primary hears that it has lost a slot, changes to `lww`, and loses power.
#
# Source: the mutation of a scenario.
#
# Shows: its disk had the change but not the loss, so it served the slot again.
#
# Must hold: at most one node serves writes of a slot.

scenario: lww begins before a lost slot is stored
version: 1
source: the mutation of a scenario
shows: its disk had the change but not the loss, so it served the slot again
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}
timeline:
  - 1s:    admin n1 CONFIG SET active-replica yes
  - 1s:    isolate n1 for 4s
  - 4s:    admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 5.03s: power off n1 restart after 0s
always:
  - at most one node serves writes of a slot
