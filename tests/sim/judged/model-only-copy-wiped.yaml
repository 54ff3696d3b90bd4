# The replica is away from the start, so the wiped primary had the only copy of every write.
scenario: only copy wiped
version: 1
run: 5s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings: {node-timeout: 1s}
workload:
  - kv: clients 1  rate 30/s  keys uniform 20
timeline:
  - 0s: stop n2
  - 3s: kill n1 losing data  restart after 0s
always:
  - the data model explains every answer and the final data
