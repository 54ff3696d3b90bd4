# A replica is cut off while its primary is replaced, and then elected again.
#
# Source: orrery hunt.
#
# Shows: the replica sees the same primary in a later epoch, although another one has given slots
# away without its last deletes.
#
# Must hold: it lists these deletes when it takes over.

scenario: replica misses a whole primary
version: 1
source: orrery hunt
shows: a replica misses a primary in between
holds: every lost write is listed
seed: 1577955
run: 48.409s

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4 n5, c: n6 n7}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    unsafe-promotion: yes
    process-evidence: no
    process-grace: 1s
    slow-return: 3s
    coordination: raft

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 10ms

workload:
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 until 12.409s

timeline:
  - 1s:     cut n6 -> n7 for 3.362s
  - 1.355s: stop n1 gracefully restart after 2.373s
  - 1.6s:   rebalance slots 0..63 to n6 strategy immediate concurrent 20
  - 2.1s:   rebalance slots 0..2000 to n6 strategy gradual keys 10000/s p99 0s retries 2
  - 2.496s: restart n4 n5
  - 4.24s:  cut inbound of n1 for 1.76s
  - 4.244s: restart shard a
  - 5s:     stop n6 restart after 1.836s
  - 10s:    rebalance slots 0..63 to n6 strategy immediate retries 2 via n1
  - 5.936s: kill n2
  - 6s:     isolate n3 for 2.442s
  - 7.4s:   restart n2
  - 7.46s:  isolate shard a for 80ms
  - 7.651s: isolate n1
  - 8.442s: pause n2

settle:
  at: 11.409s

finally:
  - every lost write is in the ledger
