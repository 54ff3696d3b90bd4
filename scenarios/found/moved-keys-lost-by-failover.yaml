scenario: moved keys lost by failover
version: 1
source: random faults with commands of operators, shrunk
shows: a range moves while the target's replica is cut off; that replica is then elected without the keys
holds: the move waits for the replica
seed: 1..200
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {node-timeout: 2s, appendfsync: always}
workload:
  - old: clients 1  rate 5/s  keys uniform 1000  preload 1000  mix get 1  value 20kB
timeline:
  - 1s: isolate n4  for 4s
  - 4s: rebalance slots 0..2999 to n2 strategy immediate
  - 5s: kill n2  restart after 2s
finally:
  - rebalance is done
  - keys lost = 0
  - every lost write is in the ledger
