# A voter restarts with `replication: async` while caches share out the slots of a node.
#
# Source: a review of the code.
#
# Shows: it agrees with an heir although the old owner has its lease.
#
# Must hold: one node serves a slot.

scenario: cache voter becomes async
version: 1
source: a review of the code
shows: it agrees with an heir although the old owner has its lease
holds: one node serves a slot

seed: 3747
run: 7065ms
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: primaries, node-timeout: 1000ms}
network:
  default: latency exp 10ms
timeline:
  - 3000ms: kill n1 restart after 1065ms
  - 3795ms: hold any -> n2 for 512ms
  - 4064ms: cut n1 <-> n2 for 3s
  - 4200ms: cut inbound of n1 for 2s
  - 4415ms: kill n3
  - 4415ms: start n3 with replication=async
always:
  - at most one node serves writes of a slot
