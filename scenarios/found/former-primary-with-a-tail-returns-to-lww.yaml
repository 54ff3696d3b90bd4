# A former primary with an unreplicated write is met again by its shard, which now runs lww. It can send but not
# receive. The other members took its greater offset for a later era, and refused writes.
#
# Source: a review of the code.
#
# Shows: only the offset of the primary tells of a later era.
#
# Must hold: the members accept writes.

scenario: former primary with a tail returns to lww
version: 1
source: a review of the code
shows: only the offset of the primary tells of a later era
holds: the members accept writes
seed: 1
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 2s, forget: 2s}
timeline:
  - 1s: expect n1 answers SET b 1 -> OK
  - 2s: isolate n1 for 1s
  - 2.1s: expect n1 answers SET b aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa -> OK
  - 2.9s: kill n1 restart after 15s
  - 7s: forget n1 on n2 n3
  - 9s: admin n2 n3 CONFIG SET active-replica yes
  - 17s: expect n2 answers SET b 2 -> OK
  - 17s: expect n3 answers SET b 2 -> OK
  - 17.5s: cut n2 n3 n4 n5 -> n1 for 12s
  - 19.5s: meet n1 via n2
  - 19.6s: expect n2 answers SET b 3 -> OK
  - 19.6s: expect n3 answers SET b 3 -> OK
  - 22s: expect n2 answers SET b 3 -> OK
  - 22s: expect n3 answers SET b 3 -> OK
  - 29s: expect n2 answers SET b 3 -> OK
  - 29s: expect n3 answers SET b 3 -> OK
