# The log of the first primary of a shard fails, and its replica is told to follow another shard. It left without
# asking, and a restart of the primary lost a write.
#
# Source: a review of the code.
#
# Shows: a replica asks its primary before it leaves.
#
# Must hold: the write is kept.

scenario: replica leaves a primary without a log
version: 1
source: a review of the code
shows: a replica asks its primary before it leaves
holds: the write is kept
seed: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: everysec}
timeline:
  - 1s: expect n1 answers SET b old
  - 3s: disk full n1 at snapshots
  - 3s: disk errors n1 100% for 100ms
  - 3.001s: admin n1 SET b new
  - 3.002s: admin n4 CLUSTER REPLICATE n2
  - 10s: kill n1 restart after 100ms
  - 19s: expect n1 answers READONLY, GET b -> new
