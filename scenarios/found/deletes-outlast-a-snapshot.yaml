scenario: deletes outlast a snapshot
version: 1
source: orrery hunt
shows: a primary replaces its log by a snapshot while its replica is cut off, and then restarts as a replica
holds: its ledger lists the deletes that the new primary lacks
seed: 1..20
run: 10s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - fading: clients 1  rate 20/s  keys uniform 200  preload 200  only shard a  mix del 1 get 1
timeline:
  - 1s: cut n1 <-> n2  for 3s
  - 2s: admin n1 BGSAVE
  - 2500ms: kill n1  restart after 3s
always:
  - no deleted key returns
finally:
  - every lost write is in the ledger
