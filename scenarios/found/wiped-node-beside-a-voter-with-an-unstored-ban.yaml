# A voter with a full disk cannot store a FORGET, and another node returns with an empty disk. That voter still counts
# as one that has told it the map.
#
# Source: a review of the code.
#
# Shows: an unstored ban delays only moves.
#
# Must hold: the wiped node serves.
#
# With `coordination: raft` the result differs: of three voters one is wiped and one is full, so no entry commits.

scenario: wiped node beside a voter with an unstored ban
version: 1
source: a review of the code
shows: an unstored ban delays only moves
holds: the wiped node serves
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 2s}
timeline:
  - 1s: power off n2
  - 3s: disk full n4
  - 4s: forget n2 on n1
  - 6s: power off n3 losing disk restart after 1s
  - 28s: expect n3 answers SET c 1
