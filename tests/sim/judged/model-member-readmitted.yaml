# A forgotten member of lww is met again, and its concurrent write arrives before it is in the log.
scenario: model member readmitted
version: 1
seed: 1200484
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    coordination: raft
    voters: all
    slow-return: 1s
network:
  default: latency normal 5ms 1ms
clocks:
  default: skew uniform -50ms 50ms drift normal 0ppm 100ppm
disk:
  default: sync exp 2ms
workload:
  - old:   clients 1 rate 2/s keys unique preload 100 only slots 8194..8257 mix get 1
  - mixed: clients 4 rate 10/s keys uniform 20 mix set 1 get 1
  - log:   clients 2 rate 10/s keys unique
  - all:   clients 3 asks any member rate 60/s keys uniform 10 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 timeout 300ms
  - carts: clients 2 asks any member tokens think 200ms keys uniform 10 mix set 1 get 2
timeline:
  - 1.46s: forget n5 on n4
  - 1.51s: cut n4 <-> n2
  - 2s:    hold n1 <-> n4
  - 2.5s:  kill shard b restart after 360ms
  - 2.6s:  meet n5 via n3
always:
  - the data model explains every answer and the final data
