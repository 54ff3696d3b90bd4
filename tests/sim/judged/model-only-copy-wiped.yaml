# The only node of a shard loses its data, and its slot moves before it serves again.
scenario: model only copy wiped
version: 1
seed: 1034429
run: 10s
cluster:
  nodes: n1 n2
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    voters: all
    slow-window: 500ms
    lww-compare-rate: 256KiB
    coordination: raft
workload:
  - hot: clients 2 rate 10/s keys uniform 30 only slots 8194..8194 mix set 1 get 1 del 1
timeline:
  - 5s: isolate n2
  - 5s: kill n2 losing data restart after 0s
  - 5s: migrate slots 8194..8197 from n2 to n1
always:
  - the data model explains every answer and the final data
