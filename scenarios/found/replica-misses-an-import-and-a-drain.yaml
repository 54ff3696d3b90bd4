# A replica is down from the end of an import on. Its shard is drained, and the primary joins another one. The replica
# kept the import for ever, and refused to follow.
#
# Source: a review of the code.
#
# Shows: a replica whose primary has left ends the imports of its empty shard.
#
# Must hold: the replica joins the other shard.

scenario: replica misses an import and a drain
version: 1
source: a review of the code
shows: a replica whose primary has left ends the imports of its empty shard
holds: the replica joins the other shard
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET b old
  - 1s: expect n2 answers SET c old
  - 3s: admin n2 CLUSTER MIGRATESLOTS SLOTSRANGE 7365 7365 NODE n1
  - when move reaches handing-over: kill n4 restart after 12s once
  - 8s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 5460 NODE n2
  - 10s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 7365 7365 NODE n2
  - 12s: admin n1 CLUSTER REPLICATE n3
  - 25s: admin n4 CLUSTER REPLICATE n3
finally:
  - moves of slots are done
  - no key is outside its shard
