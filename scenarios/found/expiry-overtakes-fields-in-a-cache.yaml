# The expiry of a hash reaches a member of an lww cache before its fields, and the member writes a field.
#
# Source: the hunt, shrunk.
#
# Shows: The member takes the fields for evicted, and its new hash replaces them, as docs/lww.md says.
#
# Must hold: The model accepts that.

scenario: expiry overtakes fields in a cache
version: 1
source: the hunt, shrunk
shows: the expiry of a hash overtakes its fields
holds: the model accepts that a new field replaces them
seed: 223763
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: lww
    reads-when-down: yes
    slow-return: 3s
    lww-clock-ahead: 5s
    piece-size: 64B
    voters: all
    maxmemory: 48KiB
    maxmemory-policy: allkeys-random

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - sites:  clients 3 pinned to n1..n3 shared rate 200/s keys uniform 1 only slots 2..2 mix hashes 3 expiries 3 renames 2
  - filler: clients 1 rate 30/s keys uniform 30 only slots 2..2 value 2kB

always:
  - the data model explains every answer and the final data
