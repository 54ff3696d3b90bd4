# Under `raft` a node joins during the ban of another. The ban ends, and that node returns and gets a slot. The first
# node kept the tombstone on its disk, and stopped the other at each of its restarts.
#
# Source: a review of the code.
#
# Shows: an ended ban leaves the disk.
#
# Must hold: the returned node goes on serving.

scenario: ended ban stays on the disk
version: 1
source: a review of the code
shows: an ended ban leaves the disk
holds: the returned node goes on serving
seed: 1
run: 66s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  spares: n4 n5
  settings: {node-timeout: 1s, coordination: raft, forget: 20s}
timeline:
  - 1s: join n4
  - 3s: power off n4
  - 6s: forget n4 on n1
  - 8s: join n5
  - 40s: start n4
  - 42s: admin n1 CLUSTER MEET 10.0.0.4 7000
  - 45s: rebalance slots 0 to n4
  - 50s: expect n4 answers SET {06S}k 1
  - 60s: kill n5 restart after 1s
  - 65s: expect n4 answers GET {06S}k -> 1
finally:
  - all slots served
