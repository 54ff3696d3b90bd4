# A node gets CLUSTER RESET twice, and its shard has a failover in between
#
# Source: the hunt, shrunk.
#
# Shows: each reset gives the node a new shard, whose epoch begins at 1.
#
# Must hold: the judge tells these shards apart, although the file names neither.

scenario: reset twice
version: 1
source: the hunt, shrunk
shows: two resets of one node
holds: no epoch goes down
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings:
    node-timeout: 500ms
    appendfsync: no
    replication: async
    coordination: lowest-id
    voters: all

timeline:
  - 0s:    admin n2 CLUSTER RESET HARD
  - 1.61s: meet n2 via n3
  - 2s:    admin n3 CLUSTER REPLICATE n2
  - 2.3s:  admin n2 CLUSTER RESET

always:
  - epochs never go down
