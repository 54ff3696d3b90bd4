version: 1
run: 60s
cluster:
  nodes: [n1, n2
timeline:
  - 5s: kill n1
