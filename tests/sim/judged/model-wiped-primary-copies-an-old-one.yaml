# A primary loses its disk, copies from the primary before it, and serves again.
scenario: model wiped primary copies an old one
version: 1
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    require-full-coverage: yes
    heartbeat: 100ms
    process-grace: 3s
    slow-threshold: 50ms
    maxmemory-policy: noeviction
workload:
  - kv: clients 2 rate 30/s keys uniform 100
timeline:
  - 1s:   power off n2 restart after 4s
  - 4.4s: isolate shard b for 5.45s
  - 5s:   kill n3 losing disk restart after 1.48s
always:
  - the data model explains every answer and the final data
