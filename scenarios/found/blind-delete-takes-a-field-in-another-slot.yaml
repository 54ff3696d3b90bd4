# A cache deletes a spread hash that it has evicted, while another member writes a field.
#
# Source: the hunt, shrunk.
#
# Shows: The field has the earlier stamp, and goes without a conflict.
#
# Must hold: The model accepts this, as docs/lww.md says.

scenario: blind delete takes a field in another slot
version: 1
source: the hunt, shrunk
shows: the delete of an evicted spread hash takes a concurrent field
holds: the model accepts the documented loss
seed: 218982
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    hash-slot-by: field
    require-full-coverage: yes
    lww-clock-ahead: 5s
    lww-compare-every: 0s
    lww-absent-max: 1s
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    voters: all
    n2: {maxmemory: 0}

network:
  default: latency normal 5ms 1ms

workload:
  - sites: clients 6 asks nearest member shared rate 200/s keys uniform 2 timeout 50ms mix hashes 1 expiries 1

always:
  - the data model explains every answer and the final data
