# A cache loses its last evictions in a power cut, and has keys again that all members had evicted.
scenario: model-evicted
version: 1
run: 4s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww, node-timeout: 500ms, appendfsync: everysec, maxmemory: 150KiB, maxmemory-policy: allkeys-lru}
workload:
  - filler: clients 1  rate 30/s  keys uniform 60  only slots 1..16  value 8kB
  - all: clients 6  asks any member  rate 300/s  keys uniform 20  shared  mix get 1 incr 1
timeline:
  - 1530ms: power off n1  restart after 670ms
always:
  - the data model explains every answer and the final data
