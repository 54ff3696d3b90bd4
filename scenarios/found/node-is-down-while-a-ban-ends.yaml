# A node is down while the ban of a forgotten member ends. That member is met again and gets a slot. The node then
# returned with the whole rest of the ban, and all nodes forgot the member again for that long.
#
# Source: a review of the code.
#
# Shows: a stored ban also runs while the node is down.
#
# Must hold: the returned member serves its slot a few seconds after the return of that node.

scenario: node is down while a ban ends
version: 1
source: a review of the code
shows: a stored ban also runs while the node is down
holds: the returned member serves its slot a few seconds after the return of that node
seed: 1
run: 65s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  spares: n4 n5
  settings: {node-timeout: 1s, forget: 20s}
timeline:
  - 1s: join n4 n5
  - 3s: power off n4
  - 6s: forget n4 on n1
  - 9s: kill n5
  - 48s: start n4
  - 49s: admin n1 CLUSTER MEET 10.0.0.4 7000
  - 50s: rebalance slots 0 to n4
  - 53s: expect n4 answers SET {06S}k 1
  - 55s: start n5
  - 64s: expect n4 answers GET {06S}k -> 1
finally:
  - all slots served
