# A replica is down while its primary hands over all slots and then joins another shard. The replica kept the move and
# its hidden keys for ever, and refused to follow.
#
# Source: a review of the code.
#
# Shows: a replica whose primary has left ends the exports of its empty shard.
#
# Must hold: the replica drops its keys, and joins the other shard.

scenario: replica misses the end of a drain
version: 1
source: a review of the code
shows: a replica whose primary has left ends the exports of its empty shard
holds: the replica drops its keys, and joins the other shard
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET b old
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 5460 NODE n2
  - when move reaches handing-over: kill n4 restart after 3s once
  - 5s: admin n1 CLUSTER REPLICATE n3
  - 9s: admin n4 CLUSTER REPLICATE n3
finally:
  - no command is refused
  - moves of slots are done
  - no key is outside its shard
