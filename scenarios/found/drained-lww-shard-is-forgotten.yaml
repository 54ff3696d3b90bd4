# Both members of a shard are forgotten just after its last slot has moved.
#
# Source: a trial on real nodes.
#
# Shows: the replica lists the deletes that ended the move as lost writes.
#
# Must hold: the ledgers stay empty.

scenario: drained lww shard is forgotten
version: 1
source: a trial on real nodes
shows: the replica lists the deletes that ended the move as lost writes
holds: the ledgers stay empty
seed: 1
run: 7s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  slots: {a: 3300, b: 0..3299, c: 3301..9999, d: 10000..16383}
  settings: {coordination: raft, replication: lww, node-timeout: 1s}
timeline:
  - 2s: expect n1 answers MSET {b}1 1 {b}2 2
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n3
  - 3.5s: forget n1 on n3
  - 3.8s: forget n2 on n3
  - 6s: expect n2 answers CLUSTER FAILOVER FORCE -> ERR*
  - 6s: expect n3 answers MGET {b}1 {b}2 -> 1 2
  - 6s: expect n1 answers CLUSTER LEDGER -> empty
  - 6s: expect n2 answers CLUSTER LEDGER -> empty
