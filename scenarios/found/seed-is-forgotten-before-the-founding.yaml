# An operator removes the replica n2 of a new cluster before it has a Raft log. The other nodes list n2
# as a seed.
#
# Source: orrery hunt --founding.
#
# Shows: the founder waits for the forgotten seed for ever.
#
# Must hold: a forgotten seed does not hold up the founding.

scenario: seed is forgotten before the founding
version: 1
source: orrery hunt --founding
shows: the founder waits for the forgotten seed for ever
holds: a forgotten seed does not hold up the founding
seed: 1
run: 4s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 1s, coordination: raft}
  formed: no
timeline:
  - 200ms: leave n2
finally:
  - all slots served
