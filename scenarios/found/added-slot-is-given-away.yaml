# n3 adds slots that the lww member n2 may still serve. Operators pass them on with SETSLOT.
#
# Source: a directed trial.
#
# Shows: the next owner serves them beside n2.
#
# Must hold: each way to pass them on waits or is refused.

scenario: added slot is given away
version: 1
source: a directed trial
shows: the next owner serves them beside n2
holds: each way to pass them on waits or is refused
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, n2: {replication: lww}}
timeline:
  - 1s: disk full n2 for 3s
  - 2s: admin n2 CLUSTER DELSLOTS 5462 5463 5464
  - 3s: admin n3 CLUSTER ADDSLOTS 5462 5463 5464
  - 3.8s: isolate n2
  - 3.8s: power off n2 restart after 0s
  - 7s: admin n3 CLUSTER SETSLOT 5462 NODE n1
  - 9s: admin n3 CLUSTER SETSLOT 5463 MIGRATING n1
  - 11s: admin n1 CLUSTER SETSLOT 5464 NODE n1
always:
  - at most one node serves writes of a slot
