# A plan that has not begun is aborted just after its source, a cache, has died. The heirs gave all its slots to the
# target of the plan.
#
# Source: a review of the code.
#
# Shows: heirs do not follow an aborted plan.
#
# Must hold: the slots are shared out.

scenario: aborted plan of a dead cache
version: 1
source: a review of the code
shows: heirs do not follow an aborted plan
holds: the slots are shared out
run: 30s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: rebalance slots 0..4095 to n2 strategy off-peak window 22:00-23:00 via n2
  - 2s: kill n1
  - 2.1s: rebalance abort rollback via n2
  - 20s: expect n2 answers CLUSTER REBALANCE STATUS -> *slots_done 136*
finally:
  - rebalance is aborted
