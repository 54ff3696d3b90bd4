# plant sums-by-xor
# Two fields of one hash change in the same way behind a cut.
scenario: sums by xor
version: 1
run: 4s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  voters: all
  settings: {replication: lww, node-timeout: 2s}
workload:
  - flags: clients 1  pinned to n1  rate 50/s  keys uniform 500  fields 500  preload 500  mix hset 1  limit 2  from 2s
timeline:
  - 1s: cut n1 <-> n2 n3
always:
  - sums agree exactly when data do                 # fails
