# The delete of a spread hash reaches a target late, which has a copy that the owner does not know.
#
# Source: orrery hunt.
#
# Shows: the model took the removal of that copy for a delete of the owner's key.
#
# Must hold: the model ignores the removal of an outdated copy.

scenario: spread delete meets an outdated copy
version: 1
source: orrery hunt
shows: a false alarm of the data model
holds: the model follows the owner
seed: 2210
run: 10s

cluster:
  nodes: n1..n9
  shards: {a: n1 n2, b: n3 n4, c: n5 n6, d: n7..n9}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    coordination: epoch-vote
    voters: all
    hash-slot-by: field

network:
  default: latency lognormal 500us p99 3ms

workload:
  - kv: clients 2 rate 25/s keys uniform 30 preload 30 only slots 2..3 mix set 3 get 2 del 2

timeline:
  - 0s:   cut shard b <-> shard c for 5s
  - 1s:   migrate slots 2..3 from n1 to n3 for 25ms
  - 1.3s: kill shard a
  - 2.5s: admin n5 CLUSTER DELSLOTS 2
  - 2.7s: admin n5 CLUSTER ADDSLOTS 2

always:
  - the data model explains every answer and the final data
