version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
workload:
  - kv: clients 3 rate 10/s keys unique at north
  - kv: clients 3 rate 10/s keys unique
network:
  n1 <-> n9: latency 1ms
  east -> west: latency 1ms
timeline:
  - 5s: kill n9
  - 6s: kill n3..n8
  - 7s: kill n5..n2
  - 8s: kill leadr
  - 9s: kill primary of shard d
  - 10s: kill zone c
  - 11s: pause n1 as x
  - 12s: pause n2 as x
  - 13s: heal y
  - 14s: kill owner of slot 20000
  - 15s: expect exactly one primary of d
