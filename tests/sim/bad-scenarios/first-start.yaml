scenario: mistakes about the first start
version: 1
seed: 1
run: 5s
cluster:
  nodes: n1..n3
  spares: n3
  seeds: n3 n7
  early-clients: yes
