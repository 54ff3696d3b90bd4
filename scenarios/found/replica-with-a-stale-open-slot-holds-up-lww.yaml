# A primary closes its last open slot and wants to change to lww. Its replica does not hear that. The primary
# restarts, and is then cut off.
#
# Source: a random search.
#
# Shows: The replica is elected with a stale open slot, and serves async writes.
#
# Must hold: The Raft log allows the change only after the replica has agreed, so the old primary has not begun
# lww.

scenario: replica with a stale open slot holds up lww
version: 1
source: a random search
shows: a replica misses the closing of a slot before a change to lww
holds: no member runs lww beside its async writes
seed: 2251
run: 20563ms

cluster:
  nodes: n1 n2 n4 n5 n6 n7
  shards: {a: n1 n2, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, coordination: raft}

network:
  default: latency 10ms

workload:
  - fading: clients 1 rate 25/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 timeout 300ms until 8563ms

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n4
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1483ms: cut n1 -> n2 for 2883ms
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1596ms: restart n1 with active-replica=yes
  - 2555ms: isolate primary of shard a for 3278ms

settle:
  at: 8363ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
