scenario: deletes outlast a full disk
version: 1
source: a sweep of random faults
shows: a primary begins a new log after a full disk while its replica is cut off, and then restarts as a replica
holds: its ledger lists the deletes that the new primary lacks
seed: 1..20
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - fading: clients 1  rate 20/s  keys uniform 200  preload 200  only shard a  mix del 1 get 1
timeline:
  - 1s: cut n1 <-> n2  for 5s
  - 2s: disk full n1  for 300ms
  - 4500ms: kill n1  restart after 3s
always:
  - no deleted key returns
finally:
  - every lost write is in the ledger
