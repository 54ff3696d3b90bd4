version: 1
run: [1s, 2s]
cluster:
  nodes: {n1: n2}
timeline:
  5s: kill n1
always: epochs never go down
finally:
  - [epochs]
workload: 5
report: x
chaos: {during: 5s, pick: [5 x heal all]}
