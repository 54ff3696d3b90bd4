# A replica returns after a move to its shard, loses its primary while it catches up, and is forced to take over.
#
# Source: the hunt.
#
# Shows: a move brings a hash field by field, so the replica has only some of its fields.
#
# Must hold: the model counts that as a loss that the operator has accepted.

scenario: forced replica has part of an import
version: 1
source: the hunt
shows: a forced replica keeps some fields of a moved hash
holds: the model explains the hash
seed: 8273315
run: 60s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: async
    slow-return: 3s
    rank-delay: 100ms
    lww-clock-ahead: 100ms
    coordination: raft
network:
  default: latency lognormal 500us p99 3ms
disk:
  default: sync exp 1ms
workload:
  - mixed: clients 4 attached to n1..n5 rate 60/s keys uniform 20 only slots 10925..10925 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1 timeout 300ms until 44.704s
timeline:
  - 29.3s:   kill n3 restart after 12.7s
  - 31.279s: restart n1 n4 n5
  - 31.3s:   isolate n4 for 200ms
  - 32.93s:  restart n4 n5
  - 40s:     rebalance slots 10925..10928 to n3 strategy gradual keys 200/s p99 0s
  - 41.8s:   kill n4
  - 42.5s:   power off shard b restart after 2.5s
  - 43.5s:   leave n4
  - 50s:     failover n3 force
always:
  - the data model explains every answer and the final data
