# A member ends an expired hash whose fields it has evicted
#
# Source: the hunt, shrunk.
#
# Shows: that member could not delete the old fields, and a member that had missed the expiry kept them.
#
# Must hold: expired fields stay away.

scenario: lww evicted hash begins a new life
version: 1
source: the hunt, shrunk
shows: expired fields return after their hash was evicted
holds: the data model explains every answer
seed: 59
run: 30s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: lww
    require-full-coverage: yes
    slow-return: 3s
    backlog-size: 2KiB
    lww-compare-rate: 0
    maxmemory: 150KiB
    maxmemory-policy: volatile-ttl

network:
  default: latency lognormal 1ms p99 8ms

disk:
  default: sync exp 1ms

workload:
  - mixed:  clients 2 rate 60/s keys uniform 20 mix strings 3 hashes 2 counters 2 expiries 3
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..17 value 8kB ttl 3s

timeline:
  - 3s:     latency any <-> any normal 200ms 20ms for 2s
  - 5.03s:  isolate n2 for 6.26s
  - 10s:    rebalance abort finish
  - 16.23s: cut n1 <-> n2 for 3.77s

always:
  - the data model explains every answer and the final data
