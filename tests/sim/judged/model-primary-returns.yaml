# A primary is replaced, its successor loses its disk, and the first one serves again with its own deletes.
scenario: model primary returns
version: 1
seed: 972978
run: 27.5s
cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    replica-ack: 100ms
    lww-compare-every: 0s
    coordination: raft
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
disk:
  default: sync exp 10ms torn 100%
workload:
  - hot: clients 2 rate 60/s keys uniform 10 preload 10 only slots 5463..5463 mix set 1 get 1 del 1 timeout 300ms until 16.9s
  - big: clients 1 rate 20/s keys uniform 5 only slots 5463..5526 mix set 1 value 100kB until 16.9s
timeline:
  - 0s:    partition n1 n2 n4 | n3 n5 n6 for 2s
  - 3.8s:  hold n3 -> shard b for 1.5s
  - 4s:    pause n4 for 1s
  - 5.3s:  kill n3 losing disk restart after 300ms
  - 13.8s: pause n4 for 1.2s
  - 14.5s: admin n1 n2 n3 n4 n5 n6 CONFIG SET active-replica yes
settle:
  at: 15.9s
always:
  - the data model explains every answer and the final data
