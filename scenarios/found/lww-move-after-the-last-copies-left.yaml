# An operator removes two members of lww just after a power cut of the third, whose slots then move.
#
# Source: orrery hunt.
#
# Shows: n4 loses its unsynced copy of a write, and n5 and n6 leave with the others.
#
# Must hold: The model does not ask the target of the move for that write.

scenario: lww move after the last copies left
version: 1
source: orrery hunt
shows: a write whose last copies are forgotten before a move
holds: the model explains its loss
seed: 2275997
run: 49.59s

cluster:
  nodes: n2 n4 n5 n6 n7
  shards: {a: n2, b: n4 n5 n6, c: n7}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    coordination: raft
    min-replicas-to-write: 1
    storage-compression: zstd

network:
  default: latency normal 5ms 1ms

workload:
  - all:  clients 3 attached to n2 n4 n5 n6 n7 asks nearest member rate 10/s keys uniform 10 only slots 10925..10988 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 16.09s
  - many: clients 2 think exp 100ms keys uniform 40 batch 4 only slots 10925..10988 mix set 1 get 1 until 16.09s

timeline:
  - 0s:     power off n4 restart after 3.6s
  - 3.37s:  kill n7 restart after 2.23s
  - 5s:     rebalance slots 10925..10988 to n4 strategy immediate concurrent 20
  - 7.16s:  partition n4 n6 n7 | n2 n5 for 1.76s
  - 7.53s:  rebalance slots 10925..12925 to n7 strategy off-peak window 00:00-06:00
  - 8.91s:  power off n7 restart after 2.19s
  - 12.02s: power off n4 restart after 1.21s
  - 12.61s: leave n5 n6

settle:
  at: 15.09s

always:
  - the data model explains every answer and the final data
