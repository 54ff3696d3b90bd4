# An lww member deletes an evicted hash, and then gets a concurrent increment of one of its fields.
#
# Source: a hunt with heavy eviction.
#
# Shows: the field brings the deleted increments of other members back.
#
# Must hold: only the later increment stays.

scenario: late field has deleted increments
version: 1
source: a hunt with heavy eviction
shows: the field brings the deleted increments of other members back
holds: only the later increment stays
seed: 8
run: 22s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    maxmemory: 60KiB
    maxmemory-policy: allkeys-random
    voters: all
    n2: {maxmemory: 0}
workload:
  - sites:  clients 4 asks any member rate 50/s keys uniform 10 only slots 0..0 shared mix counters 3 hashes 1 strings 1 expiries 1 renames 1 timeout 300ms
  - filler: clients 1 rate 10/s keys uniform 60 only slots 0..3 value 2kB
timeline:
  - 6.5s: cut n1 -> n2 for 5.5s
  - 15s:  isolate n2 for 4.04s
  - 18s:  kill n1
  - 20s:  isolate n1 for 0s
  - 20s:  kill n1 restart after 0s
always:
  - the data model explains every answer and the final data
