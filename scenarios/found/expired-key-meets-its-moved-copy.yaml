# A key expires at a new owner before that has fetched the keys of a move that it did not know.
#
# Source: orrery hunt.
#
# Shows: the owner had not yet deleted the expired key, and took the target's older copy for one
# that had moved.
#
# Must hold: the target drops and lists its copy.

scenario: expired key meets its moved copy
version: 1
source: orrery hunt
shows: an old value that returns after an expiry
holds: an expired key counts as deleted
seed: 2744
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    coordination: epoch-vote
    voters: all
    hash-slot-by: field

workload:
  - kv: clients 2 rate 25/s keys uniform 30 preload 30 only slots 2..3 mix strings 2 hashes 2 expiries 1 counters 1

timeline:
  - 1s:   migrate slots 2..3 from n1 to n2 for 30ms
  - 1.3s: kill shard a
  - 1.3s: cut shard b <-> shard c for 3s
  - 2.5s: admin n4 CLUSTER DELSLOTS 2
  - 5s:   admin n4 CLUSTER ADDSLOTS 2

always:
  - the data model explains every answer and the final data
