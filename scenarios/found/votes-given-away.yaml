# The five primaries of a cluster where all members vote are cut off at once.
#
# With `coordination: raft` the result differs: the five primaries are the voters. No majority is
# left while they are isolated, so no replica takes over.
scenario: votes given away
version: 1
source: a story of another size
shows: a candidate votes for another, goes on counting on its own vote, and binds its voters for a node timeout
holds: an attempt that lost the candidate's own vote is given up

seed: 1..200
run: 60s

cluster:
  nodes: n1..n15
  shards: 5 x 1 primary + 2 replicas
  voters: all
  settings: {node-timeout: 15s}

timeline:
  - 10s: isolate primaries  as cut

settle:
  at: 45s

eventually:
  - within 5s of settle: all views agree

finally:
  - failover time <= 20s         # a lease, and the elections of five shards; it was 29 s
