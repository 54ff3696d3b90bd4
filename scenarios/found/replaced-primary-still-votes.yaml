# A primary has not heard that its replica has won, and votes for the replica of another shard.
#
# Source: a directed search.
#
# Shows: the successor allowed only for votes from before its victory, and granted the old primary a
# lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: replaced primary still votes
version: 1
source: a directed search
shows: the successor allowed only for votes from before its victory, and granted the old primary a lease
holds: at most one node serves writes of a slot
seed: 6065
run: 8604ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3 n5}
  settings: {coordination: epoch-vote, node-timeout: 500ms}
network:
  default: latency exp 4ms
timeline:
  - 2500ms: isolate n1 for 469ms
  - 2500ms: cut n1 <-> n2 n4 for 4s
  - 2944ms: hold n2 -> n4 for 135ms
  - 2953ms: failover n5
  - 2962ms: cut n5 -> any for 291ms
  - 2985ms: hold n1 -> any for 328ms
  - 2989ms: hold any -> n3 for 32ms
  - 2991ms: hold any -> n4 for 17ms
  - 2992ms: hold n3 <-> n2 n4 for 79ms
  - 3104ms: partition n1 n5 n3 | n2 n4 for 2500ms
  - 3115ms: power off n2 restart after 0s
settle:
  at: 5604ms
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
