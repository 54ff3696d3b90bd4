# CLUSTER RESET HARD comes while a vote is being stored.
#
# Source: the hunt, shrunk.
#
# Shows: the vote reaches the disk after the reset.
#
# Must hold: the new node does not take that vote for its own.

scenario: reset during a vote
version: 1
source: the hunt, shrunk
shows: a reset during a vote
holds: epochs never go down
seed: 1..10
run: 10s

cluster:
  nodes: n1..n4
  shards: 2 x 1 primary + 1 replica
  settings:
    node-timeout: 2s
    appendfsync: no
    replication: async
    voters: all
    process-evidence: no
    slow-threshold: 0ms

network:
  default: latency normal 5ms 1ms

disk:
  default: sync exp 10ms

timeline:
  - 1s:    failover n3
  - 1.06s: admin n4 CLUSTER RESET HARD
  - 2s:    admin n4 CLUSTER RESET

always:
  - epochs never go down
