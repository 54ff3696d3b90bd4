# A voter elects a successor whose claim nobody hears, and is restored from a backup. It granted the deposed primary a
# lease.
#
# Source: a review of the code.
#
# Shows: a restored voter waits like a wiped one.
#
# Must hold: one node serves the slots.

scenario: restored voter has lost its vote
version: 1
source: a review of the code
shows: a restored voter waits like a wiped one
holds: one node serves the slots
seed: 1
run: 8s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s}
network:
  default: latency 5ms
timeline:
  - 500ms: kill n3 taking a backup restart after 10ms
  - 3s: cut n1 <-> n4
  - 3s: cut n1 <-> n2 n3 for 2500ms
  - 4970ms: cut n4 -> n2 n3
  - 5400ms: kill n3 restoring the backup restart after 10ms
always:
  - at most one node serves writes of a slot
