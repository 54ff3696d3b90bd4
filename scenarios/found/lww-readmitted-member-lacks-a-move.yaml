# Slots move into an lww shard while one of its members is forgotten. It is then admitted again.
#
# Source: the hunt, shrunk.
#
# Shows: the member is in the Raft log again before its primary has sent it the moved keys.
#
# Must hold: it sends clients to the primary until it has these keys.

scenario: lww readmitted member lacks a move
version: 1
source: the hunt, shrunk
shows: a member is admitted again after a move into its shard
holds: it serves only with the moved keys
seed: 1..10
run: 16s

cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings:
    node-timeout: 2s
    replication: lww
    coordination: raft

timeline:
  - 1s: expect n3 answers SET a 5 -> OK
  - 2s: forget n2 on n3
  - 4s: rebalance slots 15495 to n1 strategy immediate
  - 7s: hold n1 -> n2  for 1800ms
  - 7s: meet n2 via n3
  - 8600ms: expect n2 answers GET a -> MOVED
  - 14s: expect n2 answers GET a -> 5

always:
  - the data model explains every answer and the final data
