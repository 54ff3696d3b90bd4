# Keys leave their shard, and return while its replica is dead. The primary is wiped, and the replica has none of them.
scenario: returned keys wiped
version: 1
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
workload:
  - own:   clients 1  rate 10/s  keys uniform 20  preload 20  only slots 100..163  mix get 1
  - moved: clients 1  rate 10/s  keys uniform 20  preload 20  only slots 0..63  mix get 1
timeline:
  - 4s: rebalance slots 0..63 to n2 strategy immediate
  - 5s: kill n4  restart after 3500ms
  - 6s: rebalance slots 0..63 to n1 strategy immediate
  - 8s: kill n1 losing data  restart after 1s
always:
  - the data model explains every answer and the final data
