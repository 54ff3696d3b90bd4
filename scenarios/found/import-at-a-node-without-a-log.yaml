# A plan moves slots to a node that waits for the switch to Raft.
#
# Source: orrery hunt.
#
# Shows: the empty node began the import, but could not end it without a lease. The open move kept
# the cluster from founding its log, and the node from ever serving.
#
# Must hold: the node refuses the import, the log is founded, and the plan ends.

scenario: import at a node without a log
version: 1
source: orrery hunt
shows: a move and the switch to Raft wait for each other
holds: the log is founded
seed: 1..5
run: 40s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, voters: all}

workload:
  - kv: clients 1 rate 20/s keys uniform 20 only slots 5464..5466 until 3s

timeline:
  - 1s:    kill n4 restart after 184ms
  - 1s:    kill n1 losing id
  - 1.05s: forget old ids on any
  - 1.2s:  restart n1 with coordination=raft
  - 3.4s:  rebalance slots 5464..5464 to n1 strategy immediate
  - 4.3s:  restart any with coordination=raft

eventually:
  - within 20s of 4.3s: all slots served
  - within 30s of 4.3s: moves of slots are done
