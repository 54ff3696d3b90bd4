# An lww member has lost its id four times, and nobody has forgotten the old ids. Another member extrapolated their
# last clock readings with its own monotonic clock. When that clock went wrong, the dead ids outvoted all running
# clocks, and the other members refused the stamps.
#
# Source: a review of the code.
#
# Shows: old readings of clocks do not outvote recent ones.
#
# Must hold: a write reaches all members, and a later one wins.

scenario: dead ids outvote the clocks of lww
version: 1
source: a review of the code
shows: old readings of clocks do not outvote recent ones
holds: a write reaches all members, and a later one wins
seed: 1
run: 200s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 3s: kill n4 losing id restart after 50ms
  - 6s: kill n4 losing id restart after 50ms
  - 9s: kill n4 losing id restart after 50ms
  - 12s: kill n4 losing id restart after 50ms
  - 18s: clock n1 mono jump +3600s
  - 60s: expect n1 answers SET {b}1 old, SET {b}2 x
  - 120s: expect n1 n4 n5 answer GET {b}2 -> x
  - 130s: expect n5 answers SET {b}1 new
  - 140s: forget old ids on any
  - 190s: expect n1 n4 n5 answer MGET {b}1 {b}2 -> new x
