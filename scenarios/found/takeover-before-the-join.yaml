# A new replica gets CLUSTER FAILOVER TAKEOVER while it reaches no seed. It took an epoch, and replaced the data of
# the shard with none when it joined.
#
# Source: orrery hunt.
#
# Shows: a node without data that has not joined refuses TAKEOVER.
#
# Must hold: the shard keeps its data.

scenario: takeover before the join
version: 1
source: orrery hunt
shows: a node without data that has not joined refuses TAKEOVER
holds: the shard keeps its data
seed: 1
run: 12s
cluster:
  nodes: n1 n2 n3 n4
  shards: {a: n1 n2 n3}
  spares: n4
  settings: {node-timeout: 1s}
timeline:
  - 1s: expect n1 answers SET k v -> OK
  - 2s: isolate n4 for 2s
  - 2s: join n4 as replica of shard a
  - 3s: failover n4 takeover
  - 10s: expect primary of shard a answers GET k -> v
always:
  - epochs never go down
