# The founder of the log dies for good after the first votes.
#
# Source: a sweep of the moments of faults.
#
# Shows: no survivor had the first entry, so none could lead. FORGET needed a leader, and FORGET-
# LOST was refused because a majority answered.
#
# Must hold: FORGET-LOST lets the survivors found a new log.

scenario: founder dies after the votes
version: 1
source: a sweep of the moments of faults
shows: no command recovers the cluster
holds: FORGET-LOST does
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
  - 2018ms: kill n1
  - 8s: admin n2 CLUSTER FORGET-LOST n1 ACCEPT-LOSS
finally:
  - every slot has exactly one owner
