# In a cache, a write after the deadline of an evicted counter takes a concurrent increment.
scenario: model evicted counter expires
version: 1
seed: 1035081
run: 20s
cluster:
  nodes: n1 n2 n3 n4 n5 n6 n8 n9 n10 n11 n12
  shards: {a: n1 n2 n3 n4, b: n5 n6 n8, c: n9 n10 n11 n12}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    coordination: raft
    backlog-size: 2KiB
    maxmemory: 150KiB
    maxmemory-policy: allkeys-random
network:
  default: latency lognormal 500us p99 3ms bandwidth 100Mbit
disk:
  default: sync exp 1ms torn 50%
workload:
  - mixed:  clients 4 attached to n1 n2 n3 n4 n5 n6 n8 n9 n10 n11 n12 rate 10/s keys uniform 20 mix strings 4 large 1 timeout 300ms retries 0 until 59.887s
  - sites:  clients 6 pinned to n1 n2 n3 n4 n5 n6 n8 n9 n10 n11 n12 rate 60/s keys uniform 10 only slots 10924..10987 shared mix counters 2 strings 1 expiries 1 retries 0 timeout 300ms until 59.887s
  - warmed: clients 4 attached to n1 n2 n3 n4 n5 n6 n8 n9 n10 n11 n12 rate 60/s keys uniform 6 mix strings 3 hashes 2 expiries 2 timeout 1s until 59.887s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 10924..10927 mix set 1 value 8kB ttl 1h until 59.887s
timeline:
  - 1.83s:   rebalance slots 10924..12924 to n1 strategy gradual keys 10000/s p99 0s retries 2
  - 1.9s:    rebalance slots 10924..12924 to n1 strategy off-peak window 00:00-06:00 retries 2 delayed 13ms
  - 1.985s:  restart n10
  - 2.31s:   bump-epoch n9
  - 2.823s:  cut inbound of n9 for 1ms
  - 2.827s:  restart n12
  - 10.47s:  rebalance slots 10924..10987 to n9 strategy immediate concurrent 20 retries 2
  - 10.612s: pause n1 for 4.048s
  - 11.649s: partition n1 n6 n8 n10 n12 | n2 n3 n4 n5 n9 n11 for 3.818s
  - 15.464s: pause n2 for 3.479s
always:
  - the data model explains every answer and the final data
