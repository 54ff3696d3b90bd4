# A cache has evicted the fields of a hash whose writer it cannot reach, and the hash expires. A
# third member then fetches the fields from that writer.
#
# Source: a directed search.
#
# Shows: the removal of an expiry may not cover evicted fields.
#
# Must hold: the expired field stays away.

scenario: cache sweeps the expiry of an evicted hash
version: 1
source: a directed search
shows: the removal of an expiry may not cover evicted fields
holds: the expired field stays away
seed: 1623
run: 10s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 1s
    replication: lww
    maxmemory: 60KiB
    maxmemory-policy: allkeys-random
    voters: all
workload:
  - sites:  clients 4 asks any member rate 200/s keys uniform 40 only slots 0..0 shared mix counters 2 expiries 3
  - filler: clients 1 rate 30/s keys uniform 60 only slots 0..3 value 2kB
timeline:
  - 1s: cut n3 <-> n1
always:
  - the data model explains every answer and the final data
