# All members vote. One of three is cut off, another has a full disk, and a fourth joins.
#
# Source: a trial on real nodes.
#
# Shows: the new node waited for a list of members from the full one, and the cluster lost its
# majority.
#
# Must hold: a voter that cannot store a new member still confirms who the members are.

scenario: node joins beside a full disk
version: 1
source: a trial on real nodes
shows: the new node waited for a list of members from the full one, and the cluster lost its majority
holds: a voter that cannot store a new member still confirms who the members are
seed: 1..20
run: 14s

cluster:
  nodes: n1..n4
  spares: n4
  settings: {node-timeout: 1s, voters: all}

timeline:
  - 0s: disk full n1
  - 0s: isolate n3
  - 3s: join n4

eventually:
  - at 14s: slots of shard n2 served
