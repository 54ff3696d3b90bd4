# A replica behind a slow link answers reads.
scenario: old reads
version: 1
run: 20s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 5s}
workload:
  - kv: clients 2  rate 100/s  keys uniform 10  mix set 1 get 1  read replicas  timeout 500ms
timeline:
  - 5s: latency n1 -> n2 300ms                      for 8s
finally:
  - history is linearizable per key                 # fails
  - reads stale by <= 100ms                         # fails
  - reads stale by <= 2s
  - reads stale by <= 100ms before 5s
