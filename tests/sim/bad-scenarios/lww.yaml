version: 1
run: 10s
cluster:
  nodes: n1..n3
  use: {replication: lww factor 3}
workload:
  - hasty:  clients 1  rate 10/s  keys one  tokens
  - first:  clients 1  rate 10/s  keys uniform 10  shared
  - second: clients 1  rate 10/s  keys uniform 20  shared
