# plant purge-too-early syncs-unlimited
# All replicas take a full copy at once, and drop what they had first.
scenario: storm
version: 1
run: 40s
cluster:
  nodes: n1..n5
  shards: {a: n1..n5}
  voters: primaries
  settings: {node-timeout: 2s, backlog-size: 1MB, full-syncs-max: 2}
network:
  default: latency 1ms  bandwidth 50Mbit
workload:
  - kv: clients 5  rate 300/s  keys uniform 3000  value 1kB  mix set 1  preload 3000  timeout 500ms  until 38s
timeline:
  - 8s: cut n1 <-> n2..n5                           for 12s
always:
  - n2..n5 are never emptied                        # fails
finally:
  - full syncs <= 2 at once                         # fails
  - full syncs <= 4 at once
  - full syncs <= 0 per replica                     # fails
  - full syncs <= 5 per replica
  - full syncs = 0                                  # fails
  - full syncs of n2 <= 5
  - reached full sync
