# A new replica with a hanging disk is elected, and loses power. It returned to the shard on its disk, and the shard
# that it had won stayed without a primary.
#
# Source: a review of the code.
#
# Shows: a replica stands only when it has stored its shard.
#
# Must hold: the shard is served.

scenario: new replica is elected before it stores its shard
version: 1
source: a review of the code
shows: a replica stands only when it has stored its shard
holds: the shard is served
seed: 1
run: 40s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  spares: n4
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 0.2s: join n4
  - 1s: expect n1 answers SET b old
  - 2s: disk slow n4 sync 30s for 4s
  - 2.01s: admin n4 CLUSTER REPLICATE n1
  - 3s: kill n1 restart after 5s
  - 5.9s: power off n4 restart after 200ms
finally:
  - slots of shard a served
