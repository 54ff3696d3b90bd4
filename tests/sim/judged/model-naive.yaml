# plant deletes-forgotten
scenario: model with a replica that ignores deletes
version: 1
run: 6s
cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
workload:
  - all: clients 2  rate 100/s  keys uniform 10  mix strings 1 hashes 1  until 3s
timeline:
  - 4s: failover n2
always:
  - the data model explains every answer and the final data   # fails
