# The replica n3 has lost its disk, and gets ADDSLOTS before it has heard of any owner.
#
# Source: orrery hunt --mistakes.
#
# Shows: a replica claims no slots for its shard.
#
# Must hold: one node serves each slot.

scenario: addslots at a wiped replica
version: 1
source: orrery hunt --mistakes
shows: a replica claims no slots for its shard
holds: one node serves each slot
seed: 2829
run: 4s
cluster:
  nodes: n1 n3 n4 n5
  shards: {a: n1 n3, b: n4, c: n5}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    slow-window: 2s
    log-rotate-size: 16KiB
network:
  default: latency normal 5ms 1ms
disk:
  default: sync exp 10ms torn 100%
workload:
  - spread: clients 1 rate 1/s keys uniform 60 preload 60 mix get 1 until 10.759s
timeline:
  - 3s:     kill n3 losing disk restart after 17ms
  - 3s:     admin n1 CLUSTER MIGRATION IMPORT 10923 10926
  - 3.025s: admin n3 CLUSTER ADDSLOTSRANGE 10923 10926
always:
  - at most one node serves writes of a slot
