# A replica with a full disk cannot store the ban of its mate. It extended the ban, although all voters had stored it,
# so no replica could take over.
#
# Source: a review of the code.
#
# Shows: a ban ends on time at every node.
#
# Must hold: the shard is served.

scenario: replica with a full disk extends a ban
version: 1
source: a review of the code
shows: a ban ends on time at every node
holds: the shard is served
seed: 1
run: 60s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 2s, forget: 5s}
timeline:
  - 1s: disk full n3 for 58s
  - 1.1s: forget n2 on n1
  - 20s: power off n1
  - 50s: expect slots of shard a served
finally:
  - all slots served
