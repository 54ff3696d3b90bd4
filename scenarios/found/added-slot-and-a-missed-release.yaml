# A primary restarts during ADDSLOTS, while an earlier owner of the slot runs lww behind a cut.
#
# Source: a directed trial.
#
# Shows: the primary takes the added slot for one that has moved, and serves it at once.
#
# Must hold: at most one node serves writes of a slot.

scenario: added slot and a missed release
version: 1
source: a directed trial
shows: the primary takes the added slot for one that has moved, and serves it at once
holds: at most one node serves writes of a slot
seed: 1..50
run: 10s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, coordination: raft, n1: {replication: lww}}
timeline:
  - 1s: isolate n1 for 8s
  - 4s: admin n2 CLUSTER SETSLOT 100 NODE n2
  - 6s: admin n2 CLUSTER DELSLOTS 100
  - 6.02s: admin n3 CLUSTER ADDSLOTS 100
  - 6.021s: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot
