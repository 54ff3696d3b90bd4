# A node that was to leave returns with old data to a node that has founded a new log.
scenario: model left member meets a new log
version: 1
seed: 3030608
run: 50s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: lww
    coordination: raft
    forget: 60s
workload:
  - old:   clients 1 rate 2/s keys unique
  - sites: clients 3 pinned to n1 n2 rate 60/s keys uniform 10 shared mix strings 3 hashes 2 counters 2 expiries 3 timeout 300ms
timeline:
  - 5s:     kill n1 losing id
  - 10s:    restart n1 n2
  - 14.65s: leave n2
  - 40s:    kill n1 losing id restart after 2s
  - 44s:    kill n1 n2 restart after 790ms
  - 45.79s: leave n2
always:
  - the data model explains every answer and the final data
