scenario: deletes while slots were away
version: 1
source: a sweep of random faults
shows: slots move away and back while a replaced primary is down, and then that node is forced to take over
holds: the ledger lists the keys that the other shard had deleted, and that are back
seed: 1..20
run: 14s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - fading: clients 1  rate 20/s  keys uniform 200  preload 200  only slots 0..999  mix del 1 get 1  until 8s
timeline:
  - 500ms: kill n1  restart after 7s
  - 7s: cut n1 <-> n2  for 2500ms
  - 3s: rebalance slots 0..999 to n3 strategy immediate
  - 6s: rebalance slots 0..999 to n2 strategy immediate
  - 8500ms: failover n1 force
always:
  - no deleted key returns
finally:
  - every lost write is in the ledger
