# Two nodes join the minority of a partition, and are killed during their first start.
#
# Source: the mutation of a scenario.
#
# Shows: they forgot that they were new voters, and gave the minority a majority.
#
# Must hold: at most one node serves writes of a slot.

scenario: newcomers restart behind a cut
version: 1
source: the mutation of a scenario
shows: they forgot that they were new voters, and gave the minority a majority
holds: at most one node serves writes of a slot
seed: 1
run: 10s
cluster:
  nodes: n1..n3
  spares: n4..n6
  shards: {a: n1..n3}
  voters: all
  settings: {node-timeout: 5s}
timeline:
  - 0s: partition n1 n2 | n3..n6
  - 0s: join n5 n6
  - 0s: kill n5 n6 restart after 0s
always:
  - at most one node serves writes of a slot
