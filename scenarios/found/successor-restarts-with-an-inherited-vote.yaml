# A primary votes for the replica of another shard and hands over. Its successor restarts at once.
#
# Source: a directed search.
#
# Shows: the new process allowed for no vote of its predecessor, and granted the old primary a
# lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: successor restarts with an inherited vote
version: 1
source: a directed search
shows: the new process allowed for no vote of its predecessor, and granted the old primary a lease
holds: at most one node serves writes of a slot
seed: 21539
run: 5859ms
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
  - 2985ms: hold n1 -> any for 328ms
  - 2989ms: hold any -> n3 for 32ms
  - 2992ms: hold n3 <-> n2 n4 for 79ms
  - 3002ms: failover n5
  - 3027ms: pause n4 for 280ms
  - 3104ms: partition n1 n5 n3 | n2 n4 for 2500ms
  - 3115ms: power off n2 restart after 0s
  - 3359ms: power off n5 restart after 0s
always:
  - at most one node serves writes of a slot
