# One cache has `failover: no`, and inherits slots of a node that still has its lease.
#
# Source: a review of the code.
#
# Shows: it serves them without the accord of the voters.
#
# Must hold: one node serves a slot.

scenario: cache heir has failover no
version: 1
source: a review of the code
shows: it serves them without the accord of the voters
holds: one node serves a slot
seed: 7214
run: 7s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {replication: cache, node-timeout: 1s, n3: {failover: no}}
network:
  default: latency exp 1ms
timeline:
  - 3000ms: isolate n1 for 1676ms
  - 4413ms: hold any -> n2 for 341ms
  - 4618ms: hold n2 <-> any for 397ms
  - 4675ms: cut n1 -> n2 for 3s
  - 4885ms: cut inbound of n1 for 2s
always:
  - at most one node serves writes of a slot
