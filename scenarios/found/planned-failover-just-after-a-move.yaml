# A slot moves key by key, and the target's replica takes over by a planned failover. Another shard is down. That
# replica has followed its primary, so it has no cause to ask all shards for moved keys.
#
# Source: a review of the code.
#
# Shows: the new primary does not wait for the shard that is down.
#
# Must hold: a later move out of the shard ends.

scenario: planned failover just after a move
version: 1
source: a review of the code
shows: the new primary does not wait for the shard that is down
holds: a later move out of the shard ends
seed: 1
run: 40s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 5s, require-full-coverage: no}
timeline:
  - 1s: expect n1 answers SET {f}k 1
  - 2s: migrate slots 3168..3168 from n1 to n3
  - 3s: kill n6
  - 4s: failover n4
  - 20s: rebalance slots 7365..7365 to n2 strategy immediate
  - 39s: expect n2 answers GET {c}k -> nil
