# Two members evict the field of a hash that then expires, and the third lacks the expiry.
#
# Source: the hunt.
#
# Shows: one of the two replaced the expiry by a delete, so the third kept the field and brought it
# back.
#
# Must hold: the expiry stays until all members have it.

scenario: lww evicted hash expires unseen
version: 1
source: the hunt
shows: a cache ends a hash whose expiry a member lacks
holds: the expired field stays away
seed: 1262911..1263010
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1..n3, b: n4..n6}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    voters: all
    forget: 60s
    maxmemory: 100KiB
    maxmemory-policy: volatile-random
    coordination: raft
workload:
  - mixed:  clients 4 rate 60/s keys uniform 6 only slots 0..63 mix hashes 2 expiries 1
  - log:    clients 1 rate 30/s keys unique
  - filler: clients 1 rate 30/s keys unique only slots 0..3 value 8kB ttl 1h
timeline:
  - 1s: cut n1 -> n2 for 1s
  - 2s: isolate n1 for 1s
always:
  - the data model explains every answer and the final data
