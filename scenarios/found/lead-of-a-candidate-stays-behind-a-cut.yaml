# A candidate asks for an epoch ahead of running moves, and a cut keeps that epoch on the side of the minority. Both
# sides take the slot of a dead shard.
#
# Source: a review of the code.
#
# Shows: the majority skips more epochs than a candidate can be ahead.
#
# Must hold: the write that the majority has served stays.

scenario: lead of a candidate stays behind a cut
version: 1
source: a review of the code
shows: the majority skips more epochs than a candidate can be ahead
holds: the write that the majority has served stays
seed: 1
run: 12s
cluster:
  nodes: n1..n10
  shards: {a: n1 n6, b: n2, c: n3, d: n4, e: n5, f: n7, g: n8, h: n9, i: n10}
  settings: {node-timeout: 1s}
network:
  n6 n7 <-> n1..n5 n8..n10: latency 50ms
timeline:
  - 100ms: kill n10
  - 1s: rebalance slots 1900..2080 to n3 strategy immediate concurrent 1
  - 2s: kill n1
  - 2.46s: partition n6 n7 | n1..n5 n8..n10 as cut
  - 2.6s: admin n7 CLUSTER SETSLOT 15495 NODE n7
  - 3s: admin n4 CLUSTER SETSLOT 15495 NODE n4
  - 6s: expect n4 answers SET a 1
  - 6.9s: stop n4 restart after 2s
  - 7s: heal cut
  - 11s: expect n4 answers GET a -> 1
always:
  - at most one node serves writes of a slot
