# A primary is cut off. On the other side, replicas replace all three primaries, and the two old
# ones are destroyed. An operator gives those up at the first.
#
# Source: a directed search.
#
# Shows: the node asks only for the voters that it knows, and serves beside its successor.
#
# Must hold: the command is refused while silent replicas could be a majority of the voters.

scenario: forget lost overlooks elected replicas
version: 1
source: a directed search
shows: the node asks only for the voters that it knows, and serves beside its successor
holds: the command is refused while silent replicas could be a majority of the voters
seed: 1
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms}
timeline:
  - 0s: isolate n1
  - 2s: power off n2
  - 4s: power off n3
  - 7s: admin n1 CLUSTER FORGET-LOST n2 n3 ACCEPT-LOSS
always:
  - at most one node serves writes of a slot
