# The source of an open slot runs FLUSHALL while the target has stored a key and has failed over.
#
# Source: random faults around FLUSHALL.
#
# Shows: the model expected the key to be gone.
#
# Must hold: the key counts as moved before the flush.

scenario: flush misses key under way
version: 1
source: random faults around FLUSHALL
shows: a flush may miss a key that is under way
holds: the data model explains all data
seed: 12272
run: 10s

cluster:
  nodes: n1..n3 n5
  shards: {a: n1 n2, b: n3, c: n5}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, rank-delay: 0ms}

network:
  default: latency lognormal 500us p99 3ms

disk:
  default: sync exp 3ms

workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 0..3 mix get 1
  - kv:  clients 2 rate 20/s keys uniform 4 only slots 0..3 mix strings 2 counters 1 hashes 1 expiries 2

timeline:
  - 100ms: pause n3 for 1.2s
  - 1.12s: rebalance slots 0..3 to n5 strategy immediate
  - 1.72s: migrate slots 0..3 from n5 to n1
  - 1.84s: pause n1
  - 3.2s:  admin n5 FLUSHALL

always:
  - the data model explains every answer and the final data
