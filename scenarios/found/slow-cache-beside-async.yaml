# A cache is slow for a while, and one of the other nodes is no cache.
#
# Source: a directed trial.
#
# Shows: that node gets some of the slots, and never returns them.
#
# Must hold: the cache gets all its slots back.

scenario: slow cache beside async
version: 1
source: a directed trial
shows: that node gets some of the slots, and never returns them
holds: the cache gets all its slots back
seed: 1..50
run: 15s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, replication: cache, slow-window: 1s, slow-return: 2s, n1: {replication: async}}
timeline:
  - 1s: latency n2 -> any 30ms for 4s
  - 4.9s: expect n2 answers SET b 1 -> MOVED
  - 14s: expect n2 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot
