scenario: cache undoes its drain
version: 1
source: random faults with commands of operators, shrunk
shows: a cache node is away while it is drained, and then asks for its slots again
holds: the slots stay where the plan sends them
seed: 1..200
run: 30s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: drain n3 strategy gradual
  - 2s: pause n3  for 4s
finally:
  - rebalance is done
  - n3 owns no slot
variants:
  paused: []
  killed: 2s=kill n3 restart after 12s
  cut-off: 2s=isolate n3 for 12s
