# Two new replicas start while their only seed is down. An operator forces each to take over.
#
# Source: the hunt, shrunk.
#
# Shows: with voters: all, each of them takes itself for the only voter.
#
# Must hold: a node refuses FORCE until it has joined its cluster.

scenario: forced before it has joined
version: 1
source: the hunt, shrunk
shows: FORCE reaches a node that knows no other
holds: an epoch has one winner
seed: 1
run: 10s

cluster:
  nodes: n1 n3 n4
  shards: {a: n1}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: lww
    slow-window: 500ms
    voters: all
  spares: n3 n4

timeline:
  - 5s:   kill n1 restart after 5s
  - 5s:   join n4 as replica of shard a
  - 5s:   failover n4 force
  - 7.4s: join n3 as replica of shard a
  - 7.6s: failover n3 force

always:
  - at most one winner per epoch
