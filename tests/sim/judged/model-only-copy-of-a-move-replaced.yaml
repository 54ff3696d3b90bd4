# The only node with the keys of a move loses its disk and its id, and stays down.
scenario: model only copy of a move replaced
version: 1
seed: 1
run: 10s
cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    coordination: raft
    slow-return: 3s
    replica-validity: 60s
    lww-compare-every: 1s
    voters: all
workload:
  - kv: clients 1 rate 10/s keys uniform 10 only slots 2..5
timeline:
  - 1s: isolate n2 for 1s
  - 1s: rebalance slots 2..5 to n2 strategy off-peak window 00:00-06:00 retries 2 delayed 3ms
  - 2s: kill n4 losing id
  - 2s: forget old ids on any
always:
  - the data model explains every answer and the final data
