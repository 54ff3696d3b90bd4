# The founder of the log loses its disk during the switch to raft.
#
# Source: a sweep of the moments of faults.
#
# Shows: the other members waited for the result of its attempt, which it no longer knew. Its shard
# was never served.
#
# Must hold: the members give the attempt up, and found a log with it.

scenario: founder returns without its disk
version: 1
source: a sweep of the moments of faults
shows: the switch never ends
holds: all slots are served again
seed: 1
run: 60s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
timeline:
  - 0s: expect n1 answers SET k596 v
  - 100ms: restart n1 n2 n3 with coordination=raft
  - 2s: restart n4 with coordination=raft
  - 2014ms: kill n1 losing disk restart after 200ms
finally:
  - every slot has exactly one owner
