# A shard changes to lww while its replica is cut off from the other shards, and its primary is then forgotten. The
# others lost the news of lww with it, and took a slot that the replica still served.
#
# Source: a review of the code.
#
# Shows: the mates of a forgotten member keep its flag of lww.
#
# Must hold: one node serves.

scenario: forgotten primary alone had announced lww
version: 1
source: a review of the code
shows: the mates of a forgotten member keep its flag of lww
holds: one node serves
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4, b: n2, c: n3, d: n5}
  settings: {node-timeout: 3s}
timeline:
  - 2s: partition n4 | n2 n3 n5
  - 2.1s: admin n1 n4 CONFIG SET active-replica yes
  - 3s: forget n1 on n2
  - 4s: kill n1
  - 9s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 26s: expect n4 answers SET b 1
  - 26s: expect n2 answers SET b 2 -> TRYAGAIN
always:
  - at most one node serves writes of a slot
