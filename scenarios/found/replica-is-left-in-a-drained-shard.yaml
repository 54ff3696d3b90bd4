# A shard is drained while its replica is cut off. Its primary then joins another shard.
#
# Source: orrery hunt --stale-disk.
#
# Shows: no primary deletes the old keys of the replica.
#
# Must hold: the replica drops them by itself, also for its next start.

scenario: replica is left in a drained shard
version: 1
source: orrery hunt --stale-disk
shows: a replica without a primary keeps the keys of slots that have moved
holds: the replica drops them
seed: 1..2
run: 10s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2..n3, c: n4..n5}
  settings: {node-timeout: 500ms, voters: all}
timeline:
  - 0.5s: expect n2 answers SET c old
  - 1s: isolate n3 for 4s
  - 2s: drain n2 strategy immediate
  - 4s: admin n2 CLUSTER REPLICATE n1
  - 7s: expect n3 answers DBSIZE -> 0
  - 8s: kill n3 restart after 0s
finally:
  - no key is outside its shard
