scenario: lww forgets arriving keys
version: 1
source: random faults with commands of operators, shrunk
shows: the conversion to lww misses the hidden keys of a range that is arriving, and a restart loses them
holds: the converted data have every key of the shard
seed: 1..200
run: 10s
cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings: {node-timeout: 2s, appendfsync: always}
workload:
  - old: clients 1  rate 100/s  keys uniform 1000  preload 1000  mix get 1
timeline:
  - 1s: rebalance slots 0..999 to n2 strategy immediate
  - 1010ms: admin n1..n4 CONFIG SET active-replica yes
  - 5s: restart n2 with replication=lww
  - 7s: restart n4 with replication=lww
finally:
  - keys lost = 0
  - every lost write is in the ledger
