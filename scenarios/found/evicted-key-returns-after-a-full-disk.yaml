# The only member of an lww cache evicts a counter while its disk is full, and then crashes.
#
# Source: orrery hunt.
#
# Shows: The log lacks the eviction, so the counter returns with its last value.
#
# Must hold: The model accepts that value, because no client has deleted or replaced it.

scenario: evicted key returns after a full disk
version: 1
source: orrery hunt
shows: an eviction that a full disk has not stored
holds: the model accepts the returned key
seed: 2295217
run: 10s

cluster:
  nodes: n1 n2 n3 n4 n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    voters: all
    process-evidence: no
    process-grace: 1s
    slow-return: 3s
    backlog-size: 64KiB
    lww-compare-every: 1s
    maxmemory: 150KiB
    maxmemory-policy: allkeys-lru

network:
  default: latency lognormal 2ms p99 30ms loss 0.5%

disk:
  default: sync exp 1ms torn 50%

workload:
  - mixed:  clients 4 attached to n1 n2 n3 n4 n5 rate 30/s keys uniform 6 mix strings 3 hashes 2 counters 2 expiries 3 timeout 1s until 10.301s
  - log:    clients 2 rate 30/s keys unique mix set 1 timeout 1s until 10.301s
  - filler: clients 1 rate 30/s keys uniform 60 only slots 5461..5524 mix set 1 value 8kB ttl 1h until 10.301s

timeline:
  - 1.414s: restart n1 n2 n3 n4 n5 with replication=lww
  - 2.172s: kill n3 restart after 2.828s
  - 3.42s:  rate clients 200/s for 1.316s
  - 4.326s: restart n3 with replication=lww
  - 4.54s:  restart n1 n2 n3 n4 n5 with replication=lww
  - 4.816s: disk full n3 for 3.456s
  - 8.14s:  stop n3 restart after 1.581s
  - 8.267s: isolate n3 with its clients for 1.975s

settle:
  at: 9.301s

always:
  - the data model explains every answer and the final data
