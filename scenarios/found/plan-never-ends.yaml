scenario: plan never ends
version: 1
source: random faults with commands of operators, shrunk
shows: a replica never acknowledges the record that its full disk refused, and the plan waits for it
holds: the plan ends when the disk works again
seed: 1..200
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
workload:
  - old: clients 1  rate 1/s  keys uniform 200  preload 200  mix get 1
timeline:
  - 1s: rebalance slots 0..999 to n2 strategy immediate
  - 1016ms: disk full n4  for 1s
finally:
  - rebalance is done
