# All nodes are killed just after a move. Its source loses its disk, and its target starts late.
#
# Source: a trial on real nodes.
#
# Shows: the other voters had not stored the new owner, so the source served the slots again.
#
# Must hold: only the target serves the slots.

scenario: voters restart just after a move
version: 1
source: a trial on real nodes
shows: the other voters had not stored the new owner, so the source served the slots again
holds: only the target serves the slots
seed: 1..20
run: 14s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 5s, appendfsync: always}

timeline:
  - 0s: expect n1 answers SET {06S} 1 -> OK
  - 6s: rebalance slots 0..0 to n2
  - 7s: kill n3 n4 n5 restart after 0s
  - 7s: kill n2 restart after 5s
  - 7s: kill n1 losing disk restart after 0s
  - 11s: admin n1 DEL {06S}
  - 13s: expect n2 answers GET {06S} -> 1

finally:
  - refused commands with MOVED >= 1
