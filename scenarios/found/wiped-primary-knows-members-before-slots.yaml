# A wiped primary learns the members before it learns their slots
#
# Source: the hunt, shrunk.
#
# Shows: both nodes of a shard lose their disks. The first primary had met its seeds, knew only its own slots,
# and took itself for the only voter.
#
# Must hold: one node serves the slots.

scenario: wiped primary knows members before slots
version: 1
source: the hunt, shrunk
shows: a wiped primary serves beside its successor
holds: one node serves a slot
seed: 2355991
run: 10s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 500ms, appendfsync: no, replication: async, lww-clock-ahead: 5s}

network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit

disk:
  default: sync exp 1ms

timeline:
  - 1.372s: kill n3 restart after 598ms
  - 2.35s:  hold any -> n4
  - 2.35s:  meet n6 via n3 n4
  - 2.36s:  kill shard b losing disk

settle:
  at: 2.9s

always:
  - at most one node serves writes of a slot
