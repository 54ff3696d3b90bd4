# A primary loses its disk during a move. Behind a cut it copies the data of the former primary, which missed that move.
#
# Source: random scenarios.
#
# Shows: it then hears that it is the primary, and searches for unknown moves.
#
# Must hold: the key at the target comes back.

scenario: wiped primary copies from a replica that missed a move
version: 1
source: random scenarios
shows: it then hears that it is the primary, and searches for unknown moves
holds: the key at the target comes back
seed: 1..3
run: 14s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2 n3, c: n4, d: n5}
  slots: {a: 0..3299, b: 3300, c: 3301..9999, d: 10000..16383}  # key b: 3300
  settings: {node-timeout: 1s, appendfsync: always}
timeline:
  - 0.5s: expect n2 answers SET {b}stays 1, WAIT 1 200 -> 1
  - 1s: kill n2 restart after 5.4s
  - 2s: admin n1 CLUSTER SETSLOT 3300 IMPORTING n3
  - 2.5s: admin n3 CLUSTER SETSLOT 3300 MIGRATING n1
  - 4s: expect n1 answers ASKING, SET {b}moved 1
  - 5s: isolate shard b for 2s
  - 5s: power off n3 losing disk restart after 0s
  - 13s: expect owner of slot 3300 answers GET {b}moved -> 1
