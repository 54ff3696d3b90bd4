# plant deletes-forgotten
# A replica ignores deletions; when it becomes primary, the keys are back.
scenario: deletions
version: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s}
workload:
  - kv: clients 5  rate 200/s  keys uniform 200  mix set 40 get 30 del 30  timeout 500ms  until 28s
timeline:
  - 12s: kill n1
always:
  - no deleted key returns                          # fails
