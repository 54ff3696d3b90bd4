# A cache has no lease when it opens a slot, and no keys of it. Its `async` source restarts, sends keys, and raises
# the version of the slot. The cache took these keys for stale ones of an earlier move, and dropped them.
#
# Source: orrery hunt.
#
# Shows: a cache keeps the keys that it got with a lease.
#
# Must hold: the data model explains every answer and the final data.

scenario: cache imports from a source that restarts
version: 1
source: orrery hunt
shows: a cache keeps the keys that it got with a lease
holds: the data model explains every answer and the final data
seed: 5307212
run: 19s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: cache
    slow-threshold: 50ms
    lww-compare-rate: 256KiB
    voters: all
    n3: {replication: async}
  slots: {a: 0..63, b: 64..8191 8192..16383}
network:
  default: latency lognormal 2ms p99 30ms loss 0.5%
disk:
  default: sync exp 10ms unordered 50%
workload:
  - mixed: clients 2 rate 30/s keys uniform 60 only slots 0..0 mix copies 3 hashes 2 timeout 300ms retries 0
  - kv:    clients 2 rate 30/s keys zipf 100 0.99 only slots 0..63 mix set 4 get 5 expire 1 read replicas
timeline:
  - 1s:  admin n3 BGSAVE
  - 1s:  tear n2 next snapshot write at byte 99999999 restart after 3s
  - 1s:  admin n2 BGSAVE
  - 1s:  rebalance slots 0..63 to n3 strategy immediate
  - 2s:  restart n1
  - 2s:  hold n1 <-> n3 for 2s
  - 4s:  kill n3 restart after 3s
  - 4s:  rebalance slots 0..63 to n3 strategy immediate concurrent 16384
  - 5s:  isolate n3 for 1s
  - 6s:  kill n1 restart after 1s
  - 7s:  cut inbound of n2 for 3s
  - 8s:  cut n1 <-> n2 for 3s
  - 8s:  isolate n1 for 1s
  - 8s:  migrate slots 0..15 from n3 to n1
  - 9s:  kill n3 restart after 2s
  - 10s: migrate slots 0..15 from n1 to n3
always:
  - the data model explains every answer and the final data
