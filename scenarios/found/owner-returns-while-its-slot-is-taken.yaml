# An operator takes a slot of a dead primary. That primary restarts and gets a lease before the
# claim reaches the voters.
#
# Source: a directed search.
#
# Shows: the voters agreed to the claim while their lease for the old owner stood.
#
# Must hold: at most one node serves writes of a slot.

scenario: owner returns while its slot is taken
version: 1
source: a directed search
shows: the voters agreed to the claim while their lease for the old owner stood
holds: at most one node serves writes of a slot
seed: 732
run: 4910ms
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 500ms, coordination: epoch-vote, replication: async}
network:
  default: latency normal 5ms 1ms
timeline:
  - 1000ms: kill shard a restart after 910ms
  - 1766ms: hold n2 -> any for 318ms
  - 1856ms: admin n2 CLUSTER SETSLOT 3000 NODE n2
  - 1886ms: cut shard a -> n2 for 8s
  - 1971ms: isolate n1 for 1000ms
always:
  - at most one node serves writes of a slot
