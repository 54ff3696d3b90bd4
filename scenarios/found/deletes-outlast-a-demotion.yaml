scenario: deletes outlast a demotion
version: 1
source: a sweep of random faults
shows: a replaced primary takes a snapshot before it has reached its successor, and then restarts
holds: its ledger lists the deletes that the new primary lacks
seed: 1..20
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - fading: clients 1  rate 20/s  keys uniform 200  preload 200  only shard a  mix del 1 get 1
timeline:
  - 1s: cut n1 <-> n2  for 8s
  - 2s: pause n1  for 3s
  - 7s: admin n1 BGSAVE
  - 7500ms: kill n1  restart after 500ms
always:
  - no deleted key returns
finally:
  - every lost write is in the ledger
