# A distant member of lww is forgotten and admitted again while a fast plan runs. It waited for exactly its own slot
# map from the others, and took no writes until the plan ended.
#
# Source: a review of the code.
#
# Shows: a readmitted member accepts a slot map or a log index that it has had.
#
# Must hold: the member takes writes while the plan runs.

scenario: readmitted lww member beside a fast plan
version: 1
source: a review of the code
shows: a readmitted member accepts a slot map or a log index that it has had
holds: the member takes writes while the plan runs
seed: 1
run: 9s
cluster:
  nodes: n1..n7
  shards: {a: n1, b: n2, c: n3, d: n4 n6 n7, e: n5}
  settings: {node-timeout: 1s}
network:
  n4 n6 n7 <-> n2 n3 n5: latency 30ms
  n6 n7 <-> n4: latency 30ms
timeline:
  - 1s: rebalance slots 0..3200 to n2 strategy immediate concurrent 1
  - 10ms: admin n4 n6 n7 CONFIG SET active-replica yes
  - 2s: forget n7 on n1..n6
  - 4s: meet n7 via n4
  - 8s: expect n7 answers SET d 1
