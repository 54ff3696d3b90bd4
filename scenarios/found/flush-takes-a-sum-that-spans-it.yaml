# FLUSHALL runs at a cache that has evicted a counter, to which another member has just added.
#
# Source: the hunt, shrunk.
#
# Shows: The sum goes with that increment.
#
# Must hold: The model accepts this, as docs/lww.md says.

scenario: flush takes a sum that spans it
version: 1
source: the hunt, shrunk
shows: a flush takes a concurrent increment of an evicted counter
holds: the model accepts the documented loss
seed: 210324
run: 10s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: lww
    voters: all
    process-evidence: no
    slow-threshold: 0ms
    replica-validity: 60s
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random
    hash-slot-by: field
    n2: {maxmemory: 0}

workload:
  - sites: clients 3 asks any member shared rate 100/s keys uniform 4 mix counters 3 expiries 1 renames 2

timeline:
  - 1.3s: isolate n1 for 300ms
  - 1.8s: cut n2 -> n1
  - 2s:   admin n1 FLUSHALL

always:
  - the data model explains every answer and the final data
