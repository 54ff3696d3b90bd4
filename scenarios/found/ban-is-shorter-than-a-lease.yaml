# n2 is cut off, and its lease from n3 still stands. An operator forgets it for a short time, and gives
# n1 one of its slots.
#
# Source: orrery hunt --owners.
#
# Shows: the tombstone expires, and n1 stops waiting for the lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: ban is shorter than a lease
version: 1
source: orrery hunt --owners
shows: the tombstone expires, and n1 stops waiting for the lease
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, voters: all, forget: 100ms}
timeline:
  - 0s:     cut n2 <-> n1
  - 2s:     isolate n2
  - 2s:     forget n2 on n1
  - 2050ms: admin n1 CLUSTER SETSLOT 7365 NODE n1
  - 9s:     expect n1 answers SET c x -> OK
always:
  - at most one node serves writes of a slot
