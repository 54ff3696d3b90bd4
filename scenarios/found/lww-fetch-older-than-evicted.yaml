# A write waits for room after it has fetched an evicted hash.
#
# Source: the hunt, shrunk.
#
# Shows: A newer value of a field arrives meanwhile, and is evicted at once. The fetched hash has the
# older one.
#
# Must hold: The write runs on the newer value: eviction brings back no value that was replaced.

scenario: lww fetch older than evicted
version: 1
source: the hunt, shrunk
shows: a fetched key that is older than a write which the member has evicted since
holds: the member shows the newer value
seed: 877595
run: 33s

cluster:
  nodes: n1 n2 n3 n4 n5 n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 2s
    appendfsync: everysec
    replication: lww
    slow-window: 2s
    full-syncs-max: 1
    maxmemory: 100KiB
    maxmemory-policy: allkeys-lru
    maxmemory-samples: 1

network:
  default: latency lognormal 2ms p99 30ms corrupt 0.05%

disk:
  default: sync exp 10ms torn 100%

workload:
  - all: clients 6 attached to n1 n2 n3 n4 n5 n6 asks nearest member rate 60/s keys uniform 40 shared mix set 4 del 2 get 2 hset 3 hdel 1 incr 2 retries 0 timeout 300ms until 36.8s

timeline:
  - 25s: kill n3 restart after 5.6s

always:
  - the data model explains every answer and the final data
