# A plan drains a cache, and another cache dies. The first one inherited slots, and the plan ended as done.
#
# Source: a review of the code.
#
# Shows: a shard that a plan drains is no heir.
#
# Must hold: the drained cache ends without slots.

scenario: draining cache inherits slots
version: 1
source: a review of the code
shows: a shard that a plan drains is no heir
holds: the drained cache ends without slots
run: 30s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: rebalance slots 8192..12287 to n2 strategy gradual keys 8000/s
  - 2s: kill n1
finally:
  - rebalance is done
  - n3 owns no slot
