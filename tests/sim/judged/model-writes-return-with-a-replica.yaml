# A replica of the old primary is elected after its successor, so the old primary's writes return.
scenario: model writes return with a replica
version: 1
seed: 1238539
run: 20s
cluster:
  nodes: n1..n4 n7
  shards: {a: n1..n3, b: n4, c: n7}
  settings: {node-timeout: 2s, appendfsync: no, replication: async, voters: all}
workload:
  - mixed: clients 4 rate 60/s keys uniform 6 mix strings 4 large 1
timeline:
  - 9.56s: partition n1 n2 | n3 n4 n7 for 3.24s
  - 12.8s: power off n3 restart after 4.5s
always:
  - the data model explains every answer and the final data
