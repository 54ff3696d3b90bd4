# The model judges each part of a hash that is spread by field, under a failover and a cut.
scenario: model spread
version: 1
run: 5s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {hash-slot-by: field, node-timeout: 500ms}
workload:
  - app: clients 4  asks any member  rate 200/s  keys uniform 6  shared  mix strings 1 hashes 4 counters 2 expiries 3 transactions 1
timeline:
  - 1s: kill n1  restart after 1s
  - 2500ms: admin n1..n6 CONFIG SET active-replica yes
  - 3s: cut n3 <-> n4  for 500ms
always:
  - the data model explains every answer and the final data
