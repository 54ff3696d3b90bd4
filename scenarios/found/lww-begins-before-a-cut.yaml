# A shard changes to lww and is cut off before its next probe. Another shard takes a slot from it.
#
# Source: a directed trial.
#
# Shows: the new owner waits only for the end of a lease, which lww does not need.
#
# Must hold: at most one node serves writes of a slot.

scenario: lww begins before a cut
version: 1
source: a directed trial
shows: the new owner waits only for the end of a lease, which lww does not need
holds: at most one node serves writes of a slot
seed: 1..50
run: 11s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}
timeline:
  - 1s: admin n1 CONFIG SET active-replica yes
  - 1.02s +-20ms: isolate n1 for 6s
  - 4s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 10s: expect n2 answers SET b new -> OK
always:
  - at most one node serves writes of a slot
