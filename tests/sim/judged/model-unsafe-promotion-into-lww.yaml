# A forgotten replica is met again, takes over by unsafe-promotion, and begins lww before it serves. It may lack moved keys.
scenario: model unsafe promotion into lww
version: 1
seed: 1
run: 50s
cluster:
  nodes: n1..n6 n8
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 5s
    appendfsync: everysec
    replication: async
    coordination: raft
    voters: all
    unsafe-promotion: yes
    n8: {coordination: epoch-vote}
  spares: n8
  slots: {b: 0..1 66..8191 8192..16383, a: 2..65}
  seeds: n4
workload:
  - old: clients 1 rate 2/s keys uniform 100 preload 100 only slots 2..65 mix get 1 until 100s
timeline:
  - 20s: forget n5 n6 on n1..n4
  - 20s: rebalance slots 2..65 to n4 strategy gradual via n4
  - 40s: restart n1..n6 with replication=lww
  - 45s: kill n4 restart after 10s
  - 45s: meet n5 n6 via n1..n4
always:
  - the data model explains every answer and the final data
