# A slow cache proposes to give its slots away, and is quick again before the log commits that.
#
# Source: a directed trial.
#
# Shows: it takes the slots for returned, loses them at the commit, and never asks for them.
#
# Must hold: the cache gets its slots back.

scenario: slow cache recovers before commit
version: 1
source: a directed trial
shows: it takes the slots for returned, loses them at the commit, and never asks for them
holds: the cache gets its slots back
seed: 1..50
run: 16s
cluster:
  nodes: n1..n5
  settings: {coordination: raft, node-timeout: 1s, replication: cache, slow-window: 1s, slow-return: 1s}
timeline:
  - 1s: latency n2 -> any 30ms for 2s
  - 1s: disk slow any sync 3s for 5s
  - 15s: expect n2 answers SET b 1 -> OK
always:
  - at most one node serves writes of a slot
