# All families of commands through a failover that loses writes.
scenario: model
version: 1
run: 9s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
workload:
  - all: clients 2  attached to n1 n2  rate 100/s  keys uniform 6  shared  preload 6  mix strings 3 hashes 2 counters 2 expiries 2 renames 1 transactions 1 large 1
timeline:
  - 2s: isolate n1 with its clients  for 3s
always:
  - the data model explains every answer and the final data
finally:
  - ledger lists >= 1
