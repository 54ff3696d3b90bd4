# A primary votes for the replica of another shard, which is then cut off. It hands over to its own
# replica.
#
# Source: a directed search.
#
# Shows: the successor took the winner for failed, and granted a lease to the old primary.
#
# Must hold: at most one node serves writes of a slot.

scenario: successor inherits a vote for a failed node
version: 1
source: a directed search
shows: the successor took the winner for failed, and granted a lease to the old primary
holds: at most one node serves writes of a slot
seed: 2778
run: 9998ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3 n5}
  settings: {coordination: epoch-vote, node-timeout: 500ms}
network:
  default: latency exp 4ms
timeline:
  - 2500ms: isolate n1 for 462ms
  - 2500ms: cut n1 <-> n2 n4 for 4s
  - 2840ms: cut n5 <-> n2 n4 for 4s
  - 2950ms: cut any -> n4 for 3ms
  - 2951ms: cut n4 -> n3 for 16ms
  - 2971ms: failover n5
  - 2992ms: hold n1 -> any for 329ms
  - 2998ms: partition n1 n5 n3 | n2 n4 for 2500ms
  - 3011ms: power off n1 restart after 0s
settle:
  at: 5498ms
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
