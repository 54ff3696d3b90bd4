# Keys move to a shard whose replica is dead. The primary is wiped, and the replica has none of them.
scenario: moved keys wiped
version: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
workload:
  - own:   clients 1  rate 10/s  keys uniform 20  preload 20  only shard a  mix get 1
  - moved: clients 1  rate 10/s  keys uniform 20  preload 20  only slots 6000..6063  mix get 1
timeline:
  - 1s: kill n4  restart after 3500ms
  - 2s: rebalance slots 6000..6063 to n1 strategy immediate
  - 4s: kill n1 losing data  restart after 1s
always:
  - the data model explains every answer and the final data
