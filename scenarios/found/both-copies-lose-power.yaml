# Two members of lww that never sync lose power one after the other.
#
# Source: the hunt, shrunk.
#
# Shows: the write is gone, as appendfsync allows. The data model had counted on the second copy for
# good.
#
# Must hold: the model accepts the loss.

scenario: both copies lose power
version: 1
source: the hunt, shrunk
shows: two unsynced copies are lost one after the other
holds: the data model accepts that
seed: 862867
run: 35s

cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    voters: all
    backlog-size: 64KiB
    replica-ack: 100ms
    piece-size: 1KiB
    coordination: raft
  spares: n5 n6
  witnesses: w1

network:
  default: latency lognormal 1ms p99 8ms

clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm

disk:
  default: sync exp 1ms torn 100%

workload:
  - mixed:  clients 4 attached to n1 n2 n3 n4 rate 30/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3 timeout 300ms until 40.07s
  - all:    clients 3 asks any member rate 60/s keys uniform 10 only slots 8194..8257 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 40.07s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 8194..8257 mix del 1 get 1 until 40.07s

timeline:
  - 1s:     cut n3 -> n1 n2 w1 for 2.84s
  - 1s:     cut n2 -> w1 for 2.53s
  - 1.97s:  hold n4 -> n1 n2 w1 for 2.92s
  - 7.04s:  cut n2 -> n1 for 3.5s
  - 19.69s: partition n1 n2 n3 | n4 w1 for 2.93s
  - 20.23s: cut n3 <-> n1 n2 w1 for 0s
  - 20.63s: power off n3 restart after 2.68s
  - 23.43s: hold n4 -> n3 for 2.36s
  - 25.69s: power off n4 restart after 1.88s
  - 26.34s: partition n1 n2 n4 w1 | n3 for 1.16s
  - 28.49s: cut n4 <-> n1 n2 w1 for 2.1s
  - 28.8s:  partition n1 n2 n4 w1 | n3 for 820ms
  - 30.17s: kill n3 restart after 1.18s
  - 31.89s: cut n1 -> n4 for 100ms

always:
  - the data model explains every answer and the final data
