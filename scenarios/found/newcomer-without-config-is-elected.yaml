# A replica joins a cache that is cut off, whose slots the others take over. Then both lose their
# lists of members.
#
# Source: a directed search.
#
# Shows: the replica has stored no number of voters, and is elected by the one vote that it knows.
#
# Must hold: a node that misses members neither votes nor stands.

scenario: newcomer without config is elected
version: 1
source: a directed search
shows: the replica has stored no number of voters, and is elected by the one vote that it knows
holds: a node that misses members neither votes nor stands
seed: 1
run: 5s
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2, c: n3}
  spares: n4
  seeds: n1
  settings: {node-timeout: 300ms, replication: cache}
timeline:
  - 0s: partition n1 n4 | n2 n3
  - 100ms: join n4 as replica of a
  - 1s: kill n1 n4 losing config restart after 0s
always:
  - at most one node serves writes of a slot
