# Slots move to a primary whose replicas are away, and that primary then loses its disk.
scenario: model moved to the only copy
version: 1
seed: 1008396
run: 6s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4 n5 n6, c: n7}
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    voters: all
    process-evidence: no
    backlog-size: 2KiB
    lww-clock-ahead: 100ms
    coordination: raft
network:
  default: latency lognormal 1ms p99 8ms
disk:
  default: sync exp 1ms torn 0%
workload:
  - mixed:  clients 4 rate 30/s keys uniform 6 only slots 10924..10987 mix hashes 2 expiries 1 timeout 300ms retries 0 until 6s
  - warmed: clients 2 rate 60/s keys uniform 20 only slots 10924..10987 mix strings 3 hashes 2 expiries 2 timeout 300ms value 2kB until 6s
timeline:
  - 1s:   kill n6 restart after 800ms
  - 1.1s: isolate n5 for 700ms
  - 1.4s: rebalance slots 10924..10987 to n4 strategy immediate concurrent 20 retries 2 via n7
  - 1.8s: rebalance slots 3208..5207 to n7 strategy gradual retries 2
  - 1.8s: kill n4 restart after 1s
  - 1.8s: isolate n7 for 1.1s
  - 2.3s: cut n5 <-> n2 for 700ms
  - 3s:   isolate n6 for 700ms
  - 2.9s: kill n7 restart after 800ms
  - 3s:   warm warmed at 100/s and roll back for 100ms
  - 3.2s: cut n1 <-> n3 n7 for 700ms
  - 3.2s: cut n2 <-> n5 n6 for 700ms
  - 3.2s: cut n3 <-> n4 for 700ms
  - 3.4s: leave n6
  - 3.6s: corrupt any <-> any 20% for 1.1s
  - 3.7s: isolate n5 for 1.2s
  - 4s:   disk slow shard c sync exp 50ms for 500ms
  - 4.6s: kill n4 losing disk restart after 1.4s
settle:
  at: 5s
always:
  - the data model explains every answer and the final data
