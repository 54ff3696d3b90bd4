scenario: promoted replica keeps moved keys
version: 1
source: random faults with commands of operators, shrunk
shows: a replica that missed a move is elected and keeps the keys; deleted ones return with their slots
holds: a new primary deletes the keys of other shards' slots
seed: 1..200
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
workload:
  - kv: clients 1  rate 50/s  keys uniform 100  preload 100  only shard a mix get 3 del 1  from 8s
timeline:
  - 1s: isolate n4  for 4s
  - 4s: rebalance slots 0..2999 to n2 strategy immediate
  - 5s: kill n1  restart after 2s
  - 12s: migrate slots 0..499 from n2 to n4
always:
  - no deleted key returns
finally:
  - no key is outside its shard
