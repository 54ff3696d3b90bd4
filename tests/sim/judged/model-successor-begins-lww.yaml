# The successor lacks the last async writes of the primary that proposed lww.
scenario: model-successor-begins-lww
version: 1
seed: 707773
run: 10s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    backlog-size: 2KiB
    read-level: majority
    lww-absent-max: 4s
    voters: all
network:
  default: latency lognormal 2ms p99 30ms loss 2%
disk:
  default: sync exp 1ms
workload:
  - old: clients 1 rate 2/s keys unique preload 100 mix get 1
  - kv:  clients 2 rate 60/s keys uniform 20 mix set 2 get 3 del 2 timeout 300ms
timeline:
  - 7.03s: admin n1 n2 n3 CONFIG SET active-replica yes
  - 7.05s: partition n1 n3 | n2 for 1.95s
  - 7.88s: isolate n1
always:
  - the data model explains every answer and the final data
