# Several members meet a forgotten node at the same time.
#
# Source: the hunt, shrunk.
#
# Shows: one member admits the node. While the node stores its new incarnation, another member
# still tells it that it is forgotten.
#
# Must hold: the node ignores that, and enters the Raft log again.

scenario: met again by several members
version: 1
source: the hunt, shrunk
shows: a tombstone arrives just after the admission
holds: the node is a member again
seed: 1..10
run: 10s

cluster:
  nodes: n1..n5
  shards: {a: n1..n3, b: n4 n5}
  settings:
    node-timeout: 500ms
    coordination: raft

network:
  default: latency lognormal 2ms p99 30ms

disk:
  default: sync exp 10ms

timeline:
  - 0s: forget n2 on n1
  - 1s: failover n3
  - 4s: meet n2 via n1 n3 n4 n5

finally:
  - all views agree
