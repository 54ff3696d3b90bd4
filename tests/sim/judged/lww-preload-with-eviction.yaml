# A preload does not fit into the members of lww.
#
# Shows: Each member evicts other keys, so the members never become equal.
#
# Must hold: The scenario begins when all members have received all writes.

scenario: lww preload with eviction
version: 1
run: 5s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, maxmemory: 2MB, maxmemory-policy: allkeys-lru}
workload:
  - kv: clients 1  rate 10/s  keys uniform 6000  preload 6000  mix get 1  value 500B
finally:
  - every slot has exactly one owner
