# A lagging replica takes over and gives the old primary a full copy, but never serves.
scenario: model primary that never serves
version: 1
seed: 4
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3 n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
workload:
  - kv: clients 2 rate 10/s keys uniform 20 mix set 1 get 1 incr 2
timeline:
  - 5s:     partition n3 | n4 for 5s
  - 9.46s:  partition n3 | n4 for 540ms
  - 11.3s:  failover n4 takeover
  - 11.31s: cut inbound of n4
always:
  - the data model explains every answer and the final data
