# RESET and FLUSHSLOTS at one replica do not excuse the loss of the data that another replica has.
scenario: model-reset-of-a-replica
version: 1
like: redis
run: 25s
cluster:
  nodes: n1..n7
  shards: {a: n1 n4 n7, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 2s}
workload:
  - w: clients 1 rate 20/s keys unique only shard a mix set 1 from 5s until 7s
timeline:
  - 9s: admin n6 CLUSTER FLUSHSLOTS
  - 10s: admin n7 CLUSTER RESET
  - 12s: kill n1 losing data restart after 100ms
  - 24s: expect n1 n4 answer DBSIZE -> 0
always:
  - the data model explains every answer and the final data  # fails
