# A member is down when the others agree on a counter. It returns, and applies the deadline of its
# increments, which had survived a delete.
scenario: model absent writer restores a deadline
version: 1
seed: 2071256
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    voters: all
    slow-window: 2s
    backlog-size: 16KiB
    lww-absent-max: 1s
    coordination: raft
workload:
  - mixed: clients 2 rate 60/s keys uniform 20 mix counters 2 strings 1 expiries 1
timeline:
  - 3s:  kill n1 restart after 2s
  - 3s:  restart n2
  - 5s:  restart n3
  - 5s:  power off n2 restart after 0s
  - 5s:  hold n1 -> n2
  - 6s:  pause n1
  - 7s:  kill n2 restart after 2s
  - 7s:  restart n1
  - 10s: stop n1 gracefully
always:
  - the data model explains every answer and the final data
