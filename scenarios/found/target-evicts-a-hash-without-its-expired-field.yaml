# A field of a hash expires. The slot then moves key by key to a full cache, which evicts the hash before it
# owns the slot.
#
# Source: a random search.
#
# Shows: The copy at the target differs from the last write only by the expired field.
#
# Must hold: The data model takes that eviction for one of the current copy.

scenario: target evicts a hash without its expired field
version: 1
source: a random search
shows: a target evicts an imported hash
holds: the judge raises no false alarm
seed: 8252274
run: 39s

cluster:
  nodes: n1 n3 n5
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    replica-validity: 2s
    lww-absent-max: 4s
    maxmemory: 500KiB
    maxmemory-policy: allkeys-random
    coordination: raft

workload:
  - mixed:  clients 4 rate 30/s keys uniform 20 only slots 5463..5463 mix hashes 2 expiries 1
  - log:    clients 1 rate 30/s keys unique
  - filler: clients 1 rate 30/s keys uniform 60 only slots 5463..5466 value 8kB until 40s

timeline:
  - 6.76s:  admin n3 CLUSTER DELSLOTS 5463
  - 10s:    admin n1 CLUSTER ADDSLOTS 5463
  - 20s:    kill n3 restart after 0s
  - 37.67s: migrate slots 5463..5463 from n1 to n3

always:
  - the data model explains every answer and the final data
