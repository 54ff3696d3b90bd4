# A member of lww loses writes with its disk, and is forgotten before it starts again.
scenario: model old id forgotten before restart
version: 1
seed: 2214831
run: 5s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: lww
    replica-ack: 100ms
    maxmemory-policy: volatile-random
    voters: all
    coordination: raft
  spares: n7
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
clocks:
  default: skew uniform -50ms 50ms
workload:
  - mixed:  clients 4 rate 60/s keys uniform 20 only slots 5461..5524 mix counters 2 strings 1 expiries 1 timeout 1s until 11.228s
  - many:   clients 2 think exp 100ms keys uniform 40 batch 4 only slots 5461..5524 mix set 1 get 1 until 11.228s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 5461..5464 mix set 1 value 8kB ttl 3s until 11.228s
timeline:
  - 0s:     power off n2 losing id restart after 3.66s
  - 1.991s: rebalance by bytes weight 2 of n6 strategy gradual retries 2
  - 2s:     restart n3
  - 2s:     cut n3 <-> n4 for 1.773s
  - 3.216s: forget old ids on any
  - 3.3s:   power off n5 losing id restart after 50ms
  - 3.406s: kill n3 losing id restart after 2.334s
  - 3.729s: forget old ids on any
always:
  - the data model explains every answer and the final data
