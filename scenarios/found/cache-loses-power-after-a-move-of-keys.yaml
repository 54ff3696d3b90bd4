# The target of a move key by key in a cache loses its power just after it has got the slots.
#
# Source: the hunt, simplified.
#
# Shows: a log that ends among the fields of a moved hash would leave a value that nobody wrote.
#
# Must hold: the target syncs the keys before it takes the slots, also in a cache.

scenario: cache loses power after a move of keys
version: 1
source: the hunt, simplified
shows: a power cut at the target of a move in a cache
holds: each hash is whole or absent
seed: 1..20
run: 6s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 500ms, appendfsync: no, replication: cache}

disk:
  default: sync exp 1ms torn 100%

workload:
  - kv: clients 2 rate 100/s keys uniform 10 only slots 0..3 timeout 200ms mix hashes 1 until 2s

timeline:
  - 2.1s: migrate slots 0..3 from n1 to n3
  - 2.5s: power off n3 tearing at byte seed restart after 100ms

always:
  - the data model explains every answer and the final data
