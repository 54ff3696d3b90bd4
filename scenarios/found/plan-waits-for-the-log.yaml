# The source of a plan loses its disk, and the cluster then switches to `raft`.
#
# Source: the hunt, shrunk.
#
# Shows: the empty node waited for a log, the log for the end of the plan, and the plan for that node.
#
# Must hold: a plan that waits does not hold up the switch.

scenario: plan waits for the log
version: 1
source: the hunt, shrunk
shows: a switch to raft never ends
holds: the cluster switches, and the plan ends
seed: 1..20
run: 12s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}

timeline:
  - 1s:     rebalance slots 16000..16009 to n1 strategy immediate delayed 500ms
  - 1200ms: kill n3 losing disk
  - 2s:     restart n1..n3 with coordination=raft  as switch

eventually:
  - within 9s of switch: all slots served
  - within 9s of switch: moves of slots are done
