# n2 is cut off, and its lease from n3 still stands. An operator forgets it, gives n1 one of its slots,
# and switches the rest of the cluster to Raft.
#
# Source: orrery hunt --owners.
#
# Shows: the log knows nothing of that lease, so n1 serves the slot beside n2.
#
# Must hold: at most one node serves writes of a slot.

scenario: switch to raft after an owner was forgotten
version: 1
source: orrery hunt --owners
shows: the log knows nothing of that lease, so n1 serves the slot beside n2
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, voters: all}
timeline:
  - 0s:     cut n2 <-> n1
  - 2s:     isolate n2
  - 2s:     forget n2 on n1
  - 2050ms: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 2200ms: restart n1 n3 with coordination=raft
  - 6s:     admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 9s:     expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
