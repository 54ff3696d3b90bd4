# A shard takes a slot from a cut-off lww shard, and fails. A third shard takes the slot from it.
#
# Source: orrery hunt --reassign.
#
# Shows: the third shard serves the slot beside the first.
#
# Must hold: it waits for the first owner, too.

scenario: held slot is taken a second time
version: 1
source: orrery hunt --reassign
shows: the third shard serves the slot beside the first
holds: it waits for the first owner, too
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, appendfsync: always, replication: cache, voters: all}
  witnesses: n4 n5
timeline:
  - 0s:   restart shard b with replication=lww active-replica=no
  - 1.1s: isolate shard b
  - 2s:   admin n3 CLUSTER SETSLOT 5462 NODE n3
  - 3.1s: pause n3
  - 3.1s: admin n1 CLUSTER SETSLOT 5462 NODE n1
always:
  - at most one node serves writes of a slot
