# A node joins an `lww` shard that holds an added slot back, and loses power at once.
#
# Source: the mutation of a scenario.
#
# Shows: its disk named no other member, so it saw no rival and served the slot.
#
# Must hold: at most one node serves writes of a slot.

scenario: lww newcomer restarts with a held slot
version: 1
source: the mutation of a scenario
shows: its disk named no other member, so it saw no rival and served the slot
holds: at most one node serves writes of a slot
seed: 1
run: 20s
cluster:
  nodes: n1..n3 n5
  shards: {a: n1, b: n2, c: n3}
  spares: n5
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 0s:     isolate shard a
  - 8s:     admin n2 CLUSTER DELSLOTS 0
  - 10s:    admin n2 CLUSTER ADDSLOTS 0
  - 10s:    join n5 as replica of shard b
  - 10.01s: power off n5 restart after 0s
always:
  - at most one node serves writes of a slot
