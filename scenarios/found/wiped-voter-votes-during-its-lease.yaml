# A voter loses its disk, and no longer reaches a primary to which it has granted a lease.
#
# Source: a directed search.
#
# Shows: it elected a successor before that lease had ended.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped voter votes during its lease
version: 1
source: a directed search
shows: it elected a successor before that lease had ended
holds: at most one node serves writes of a slot
seed: 5646
run: 7885ms
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3 n5}
  settings: {coordination: epoch-vote, replication: async, voters: all, node-timeout: 1000ms}
network:
  default: latency exp 1ms
timeline:
  - 2489ms: failover n5
  - 2500ms: cut n1 <-> n2 n4 for 3385ms
  - 3095ms: kill n2 restart after 0s
  - 3596ms: cut n3 n5 <-> n1 for 1289ms
  - 3596ms: kill n3 losing disk restart after 0s
always:
  - at most one node serves writes of a slot
