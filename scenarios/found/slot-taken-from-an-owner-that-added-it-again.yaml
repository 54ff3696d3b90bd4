# An owner gives a slot up and adds it again just after a cut. An operator then gives the slot to
# another shard.
#
# Source: orrery hunt.
#
# Shows: the old owner had the greater version, took the slot back, and served deleted keys.
#
# Must hold: the new owner skips epochs before it serves, and keeps the slot.

scenario: slot taken from an owner that added it again
version: 1
source: orrery hunt
shows: a slot taken from a dead shard stays
holds: no deleted key returns
seed: 2578927
run: 17s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 5s, appendfsync: always, replication: async, lww-compare-every: 0s}
workload:
  - fading: clients 1 rate 4/s keys unique preload 20 only slots 5461..5464 mix del 1 get 1
timeline:
  - 0s:  isolate n2 for 10s
  - 1s:  admin n2 CLUSTER DELSLOTS 5462
  - 1s:  admin n2 CLUSTER ADDSLOTS 5462
  - 1s:  admin n2 CLUSTER DELSLOTS 5462
  - 1s:  admin n2 CLUSTER ADDSLOTS 5462
  - 6s:  admin n1 CLUSTER SETSLOT 5462 NODE n1
always:
  - no deleted key returns
