# A replica is cut off and forgotten, and keys of an open slot move to its shard. Its ban ends, its
# primary dies, and the voters restart before it returns.
#
# Source: a directed search.
#
# Shows: only the disks of the voters can tell that the replica was forgotten.
#
# Must hold: the replica is not elected without the moved keys.

scenario: replica misses its ban and an open slot
version: 1
source: a directed search
shows: only the disks of the voters can tell that the replica was forgotten
holds: the replica is not elected without the moved keys
seed: 27
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s, forget: 2s}
network:
  default: latency exp 5ms
workload:
  - kv: clients 1 rate 50/s keys uniform 20 only slots 6000..6000
timeline:
  - 1s: isolate n2 for 6156ms
  - 1s: forget n2 on n3
  - 1s: migrate slots 6000..6000 from n3 to n1 for 41ms
  - 2s: kill n1 restart after 10s
  - 2705ms: power off n3 n4 restart after 0s
always:
  - the data model explains every answer and the final data
finally:
  - all slots served
