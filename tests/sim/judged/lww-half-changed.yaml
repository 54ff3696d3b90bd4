# The primary is set to async, but its shard still runs lww. So it may read a value whose delete has
# yet to reach it.
scenario: lww-half-changed
version: 1
run: 6s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  voters: all
  settings: {replication: lww, node-timeout: 2s}
workload:
  - both: clients 2  pinned to n1 n2  rate 50/s  keys uniform 10  shared  mix set 2 del 1 get 2  from 2s
timeline:
  - 100ms: restart n1 with replication=async
  - 3s: cut n1 <-> n2
always:
  - no deleted key returns
finally:
  - stale reads of both = 0                         # fails
