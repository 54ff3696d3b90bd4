# The fields of one hash lie in three shards, and each shard is cut in two.
#
# With `hash-slot-by: field` a namespace uses the whole cluster. Both sites set and delete its
# fields, and read all of it.
#
# Must hold: the hash is merged field by field, and each site can use it during the cut.

scenario: a namespace on many nodes
version: 1
shows: deleted fields of a namespace come back after a cut
holds: each field is merged by itself, in its own shard
seed: 1..200
run: 24s

cluster:
  nodes: n1..n6
  sites:
    east: n1 n2 n3
    west: n4 n5 n6
  shards:
    a: n1 n4
    b: n5 n2
    c: n3 n6
  use:
    replication: lww
  voters: all
  settings:
    node-timeout: 2s
    hash-slot-by: field

workload:
  - in-east: clients 2  at east  asks nearest member  rate 20/s  keys uniform 120  fields 120  shared  preload 120  mix hset 8 hdel 6 hget 5 hgetall 1  until 12s
  - in-west: clients 2  at west  asks nearest member  rate 20/s  keys uniform 120  fields 120  shared  mix hset 8 hdel 6 hget 5 hgetall 1  until 12s

timeline:
  - 1s:  cut east <-> west   as cut
  - 13s: heal cut

always:
  - at most one node serves writes of a slot
  - no stamp repeats or goes back
  - no deleted key returns
  - every conflict is listed
  - sums agree exactly when data do

eventually:
  - within 5s of heal cut: lww replicas are equal

finally:
  - the last write wins
  - conflicts >= 5
  - every lost write is in the ledger
  - availability >= 100% after cut +5s
  - tombstones = 0

naive:
  - plant deletes-go-early fails: the last write wins
