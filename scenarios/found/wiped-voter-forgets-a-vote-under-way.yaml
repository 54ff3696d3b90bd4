# A voter loses its disk while its vote is on the way to the candidate, and the old primary returns.
#
# Source: a directed search.
#
# Shows: the candidate still called itself a replica, so the voter granted the old primary a lease.
#
# Must hold: at most one node serves writes of a slot.

scenario: wiped voter forgets a vote under way
version: 1
source: a directed search
shows: the candidate still called itself a replica, so the voter granted the old primary a lease
holds: at most one node serves writes of a slot
seed: 3747
run: 7065ms
cluster:
  nodes: n1..n4
  shards: {a: n1, b: n2 n4, c: n3}
  settings: {coordination: epoch-vote, replication: cache, voters: primaries, node-timeout: 1000ms}
network:
  default: latency exp 10ms
timeline:
  - 3000ms: kill n1 restart after 1065ms
  - 3795ms: hold any -> n2 for 512ms
  - 4064ms: cut n1 <-> n2 for 3s
  - 4200ms: cut inbound of n1 for 2s
  - 4415ms: kill n3 restart after 0s
always:
  - at most one node serves writes of a slot
