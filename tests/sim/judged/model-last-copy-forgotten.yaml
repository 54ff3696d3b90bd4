# A power cut takes the writes of one member, and an operator then forgets the member with the last copy.
scenario: model last copy forgotten
version: 1
seed: 1
run: 20s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 5s
    appendfsync: no
    replication: lww
    voters: all
    slow-window: 2s
    read-level: majority
    coordination: raft
workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 8194..8257 mix get 1 value 2kB until 43.21s
timeline:
  - 5s:    cut n2 -> n3 for 10s
  - 9.09s: drain n3 strategy immediate
  - 10s:   power off n2 restart after 0s
  - 13.2s: forget n3 on n1
always:
  - the data model explains every answer and the final data
