# A slot moves to a shard while another moves between two other shards. Then an operator fails the first shard over. A
# search for moved keys would wait for an unrelated dead shard, and hold up all moves of the new primary.
#
# Source: a review of the code.
#
# Shows: moves of other shards give a replica no reason to search.
#
# Must hold: the slot moves on.

scenario: failover after two moves beside a dead shard
version: 1
source: a review of the code
shows: moves of other shards give a replica no reason to search
holds: the slot moves on
seed: 205
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 2s, require-full-coverage: no, coordination: raft}
network:
  default: latency 5ms
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1000ms: expect n3 answers SET {c}k 1
  - 1500ms: kill n6
  - 4000ms: admin n3 CLUSTER SETSLOT 3168 IMPORTING n1
  - 4000ms: admin n5 CLUSTER SETSLOT 4000 IMPORTING n2
  - 4100ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n3
  - 4100ms: admin n2 CLUSTER SETSLOT 4000 MIGRATING n5
  - 4200ms: expect n1 answers MIGRATE 10.0.0.3 7000 {f}k 0 1000 -> OK
  - 4400ms: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 4415ms: admin n5 CLUSTER SETSLOT 4000 NODE n5
  - 4600ms: admin n1 CLUSTER SETSLOT 3168 NODE n3
  - 4600ms: admin n2 CLUSTER SETSLOT 4000 NODE n5
  - 5000ms: admin n4 CLUSTER FAILOVER
  - 10000ms: admin n4 CLUSTER MIGRATESLOTS SLOTSRANGE 3168 3168 NODE n2
  - 19000ms: expect n2 answers GET {f}k -> moved
