# A member of an lww cache adds to a counter before its delete, and again after a long cut.
#
# Source: orrery hunt.
#
# Shows: The increments of n1 are one sum, and its peers have dropped the delete of the old part. So
# the rebuild of n1 forgets the counter.
#
# Must hold: The model accepts that, as "Eviction" in docs/lww.md does.

scenario: rebuilt cache forgets restarted counter
version: 1
source: orrery hunt
shows: a counter that a rebuilt cache forgets
holds: the model follows the manual
seed: 2246120
run: 30s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 5s
    appendfsync: always
    replication: lww
    slow-threshold: 50ms
    lww-absent-max: 4s
    maxmemory: 500KiB
    maxmemory-policy: allkeys-lfu

workload:
  - mixed:  clients 4 attached to n1..n3 rate 60/s keys uniform 60 only slots 2..65 mix strings 3 hashes 2 counters 2 expiries 3
  - sites:  clients 1 attached to n1..n3 rate 30/s keys uniform 4 mix counters 2 strings 1 expiries 1
  - filler: clients 1 rate 30/s keys uniform 60 only slots 2..65 value 8kB

timeline:
  - 14s: admin n1 FLUSHALL ASYNC
  - 15s: isolate n1 for 8s

always:
  - the data model explains every answer and the final data
