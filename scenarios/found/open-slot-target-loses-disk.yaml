# The only member of a move's target loses its disk.
#
# Source: the hunt, shrunk.
#
# Shows: The keys that had moved are gone, and the node no longer knows that it imports the slot.
#
# Must hold: The model blames the lost disk, as for the other keys of that shard.

scenario: open slot target loses disk
version: 1
source: the hunt, shrunk
shows: a target that has lost its disk and forgotten the open slot
holds: the model explains the loss of the moved keys by the lost disk
seed: 870577
run: 31s

cluster:
  nodes: n3 n5
  shards: {b: n3, d: n5}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    coordination: raft
    voters: all
    slow-return: 3s
    backlog-size: 64KiB
  witnesses: w1

network:
  default: latency lognormal 500us p99 3ms

workload:
  - mixed: clients 4 rate 60/s keys uniform 60 only slots 4098..4161 mix strings 4 large 1 timeout 300ms retries 0 until 31.28s

timeline:
  - 10s:    migrate slots 4098..4161 from n3 to n5
  - 15s:    migrate slots 4098..4098 from n5 to n3 for 10ms
  - 20s:    power off n3 restart after 0s
  - 20s:    kill n3 losing disk restart after 0s
  - 28.29s: isolate n3 with its clients for 3.21s
  - 30s:    migrate slots 4098..4161 from n5 to n3

settle:
  at: 30.28s

always:
  - the data model explains every answer and the final data
