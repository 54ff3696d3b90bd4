# Under lww, one member increments a counter behind a cut. The other sets it with a deadline in the past.
#
# Source: a trial on real nodes.
#
# Shows: the expired string took the increment, although that came after the deadline.
#
# Must hold: the SET is a delete, which replaces only the increments that it knew.

scenario: lww set with a past deadline
version: 1
source: a trial on real nodes
shows: SET with a past deadline took a concurrent increment
holds: the increment stays
seed: 1..5
run: 6s

cluster:
  nodes: n1 n2
  shards: 1 x 1 primary + 1 replica
  settings: {replication: lww}

timeline:
  - 1s:   expect n1 answers SET k 10
  - 2s:   cut n1 <-> n2  for 1s
  - 2.1s: expect n2 answers INCRBY k 1000 -> 1010
  - 2.2s: expect n1 answers SET k 5 EXAT 1 -> OK, GET k -> nil
  - 5s:   expect n1 n2 answer GET k -> 1000, TTL k -> -1
