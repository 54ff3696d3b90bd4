# The only node that knew of a FORGET loses its disk, and the forgotten member returns.
scenario: model forget lost with a disk
version: 1
seed: 1
run: 10s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    coordination: raft
    process-evidence: no
    slow-window: 500ms
    replica-validity: 60s
    voters: all
workload:
  - sites: clients 1 asks any member rate 10/s keys unique
timeline:
  - 0s: leave n2
  - 2s: kill n1 losing id restart after 1s
  - 3s: kill n2 restart after 1s
always:
  - the data model explains every answer and the final data
