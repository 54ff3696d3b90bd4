# RESET and DELSLOTS in another shard do not excuse the loss of the data of this one.
scenario: model-reset-elsewhere
version: 1
like: redis
run: 25s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - w: clients 1 rate 20/s keys unique only shard a mix set 1 from 5s until 7s
timeline:
  - 12s: kill n1 losing data restart after 100ms
  - 17s: admin n6 CLUSTER RESET
  - 18s: admin n3 CLUSTER DELSLOTS 16000
  - 18s: admin n3 CLUSTER ADDSLOTS 16000
  - 24s: expect n1 n4 answer DBSIZE -> 0
always:
  - the data model explains every answer and the final data  # fails
