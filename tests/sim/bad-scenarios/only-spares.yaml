scenario: clients without nodes
version: 1
seed: 1
run: 5s
cluster: {nodes: n1, spares: n1}
workload:
  - kv: clients 1  rate 10/s  keys unique
