# A voter elects the successor of a cut-off primary, loses its disk, and starts on the side of the
# old primary.
#
# Source: a directed search.
#
# Shows: both sides had a majority, and served the shard until the cut healed.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped voter changes sides
version: 1
source: a directed search
shows: both sides had a majority, and served the shard until the cut healed
holds: at most one node serves writes of a slot
seed: 2642
run: 5906ms
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {coordination: epoch-vote, replication: async, voters: primaries, node-timeout: 500ms}
network:
  default: latency exp 1ms
timeline:
  - 2500ms: cut n1 <-> n2 n4 for 2406ms
  - 2500ms: cut n3 <-> n1 for 1269ms
  - 2984ms: failover n4
  - 3769ms: cut n3 <-> n2 n4 for 637ms
  - 3769ms: kill n3 losing disk restart after 0s
always:
  - at most one node serves writes of a slot
