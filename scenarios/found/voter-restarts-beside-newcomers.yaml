# Three nodes join the minority of a partition, and an old voter on that side restarts.
#
# Source: the mutation of a scenario.
#
# Shows: it took the newcomers for old voters, and told the others that the change was settled.
#
# Must hold: at most one node serves writes of a slot.

scenario: voter restarts beside newcomers
version: 1
source: the mutation of a scenario
shows: it took the newcomers for old voters, and told the others that the change was settled
holds: at most one node serves writes of a slot
seed: 105
run: 14s
cluster:
  nodes: n1..n5
  spares: n6..n8
  shards: {a: n1..n5}
  settings: {voters: all, node-timeout: 500ms, coordination: epoch-vote}
timeline:
  - 2000ms: partition n1..n3 | n4..n8 for 7s
  - 2102ms: join n8
  - 2319ms: join n6
  - 2870ms: join n7 as replica of a
  - 3044ms: power off n4 restart after 0s
  - 3045ms: disk slow n7 n8 sync 200ms for 1s
  - 3745ms: failover n4 force
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
