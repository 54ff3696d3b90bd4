# In a cache under lww, all fields of an expiring hash are deleted, and a new hash takes its name.
#
# Source: the hunt, shrunk.
#
# Shows: one member would drop the old expiry just before the new field, and the other member would
# bring it back.
#
# Must hold: the new hash has no expiry.

scenario: lww cache expiry of an empty hash
version: 1
source: the hunt, shrunk
shows: a cache keeps the expiry of an empty hash
holds: the next hash does not get it
seed: 987181
run: 20s

cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replica
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: lww
    coordination: raft
    lww-compare-every: 3s
    maxmemory: 500KiB
    maxmemory-policy: allkeys-lru

workload:
  - mixed: clients 2 rate 30/s keys uniform 20 mix hashes 2 expiries 1

always:
  - the data model explains every answer and the final data
