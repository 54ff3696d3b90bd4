# A replica misses that a slot moves away and loses its owner there. It is elected, and adds the
# slot.
#
# Source: orrery hunt.
#
# Shows: its old keys stayed, as after its own DELSLOTS, so a key that was deleted at the other
# shard returned.
#
# Must hold: a new primary drops the keys of an ownerless slot that left while it was away.

scenario: replica misses a move and a delslots
version: 1
source: orrery hunt
shows: old keys of an ownerless slot go
holds: every lost write is in the ledger
seed: 1
run: 50s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n3, c: n4}
  settings:
    node-timeout: 2s
    appendfsync: always
    replication: async
    lww-absent-max: 4s
    coordination: raft
workload:
  - fading: clients 1 rate 10/s keys unique preload 200 only slots 5461..5524 mix del 1 get 1 until 30s
timeline:
  - 13.3s:  pause n2 for 4.7s
  - 19s:    rebalance slots 5461..5524 to n1 strategy gradual keys 10000/s p99 0s
  - 19s:    partition n1 n3 n4 | n2 for 6s
  - 25s:    admin n1 CLUSTER DELSLOTS 5462
  - 26.66s: kill n3
  - 29.66s: admin n2 CLUSTER ADDSLOTS 5462
settle:
  at: 28s
finally:
  - every lost write is in the ledger
