version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
network:
  default: latency 5 loss 0.1 bandwidth 1GBit
  clients: latency 5sec loss 200%
workload:
  - kv: clients 3 rate 10 keys unique timeout 1x
timeline:
  - 5: kill n1
  - 6s: pause n1 for 5 
  - 7s: slow n1 cpu 5
  - 8s: slow n1 cpu x-5
  - 9s: drop n1 -> n2 30
  - 10s: latency n1 -> n2 normal 5ms
  - 11s: latency n1 -> n2 9ms..3ms
  - 12s: clock n1 drift 5
  - 13s: latency n1 -> n2 lognormal 5ms p99 2ms
finally:
  - availability >= 99
  - failover time <= 10
  - elections <= 2.5
  - p99 of set <= 5%
