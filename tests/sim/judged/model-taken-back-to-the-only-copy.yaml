# n2 sends two keys away and fails. Its successor n1 still has them, takes them back from the target,
# and loses its disk before n2 has followed it. The only copy is gone.
scenario: model taken back to the only copy
version: 1
seed: 1080895
run: 17s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    require-full-coverage: yes
    reads-when-down: yes
    slow-threshold: 0ms
    slow-window: 2s
    storage-compression: lz4
    coordination: raft
  spares: n7
network:
  default: latency lognormal 2ms p99 30ms loss 0.5%
disk:
  default: sync exp 2ms torn 50%
workload:
  - kv: clients 2 rate 30/s keys uniform 100 only slots 2..65 mix set 1 get 1 incr 2 timeout 1s retries 0 until 31.5s
timeline:
  - 0s:     rebind n5 to a new address
  - 1.67s:  rebind n5 to a new address
  - 0s:     isolate n1 with its clients for 4.78s
  - 2.11s:  migrate slots 2..2 from n1 to n5 for 0s
  - 5.77s:  admin n5 CLUSTER SETSLOT 2 STABLE
  - 5.99s:  migrate slots 2..2 from n1 to n5 for 20ms
  - 9.14s:  isolate n1 for 1.25s
  - 9.38s:  migrate slots 2..2 from n5 to n1 for 40ms
  - 10.38s: power off n2 restart after 1.71s
  - 12.03s: kill n1 losing data restart after 2.85s
always:
  - the data model explains every answer and the final data
