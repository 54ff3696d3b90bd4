# Two full caches forget the expiry of an empty hash while the third is cut off. One writes a new field.
#
# Source: the hunt, shrunk.
#
# Shows: a rebuild brings the expiry back, and it takes that field.
#
# Must hold: the field stays.

scenario: lww empty hash in a full cache and a cut
version: 1
source: the hunt, shrunk
shows: a rebuild brings the expiry back, and it takes that field
holds: the field stays
seed: 805
run: 30s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: lww
    maxmemory: 150KiB
    maxmemory-policy: allkeys-random
    voters: all
workload:
  - mixed: clients 4 asks any member shared rate 60/s keys uniform 25 mix hashes 1 expiries 2
timeline:
  - 0s:    hold n1 -> any for 6s
  - 3.34s: restart n1
  - 7.1s:  cut n2 <-> n1 for 7.9s
  - 16.9s: tear n2 next state write at byte 99999999 restart after 1.4s
  - 17s:   failover n1
  - 19.6s: isolate n2 for 2.4s
  - 19.6s: kill n2 restart after 0s
always:
  - the data model explains every answer and the final data
