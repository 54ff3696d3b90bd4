# A plan is aborted while one of three voters is cut off. A second voter loses its disk, and the third is cut off. The
# first two made a majority that knew only the old plan, and resumed it.
#
# Source: a review of the code.
#
# Shows: a wiped voter promises nothing about plans until it has recovered.
#
# Must hold: the plan stays aborted.

scenario: wiped voter revives an aborted plan
version: 1
source: a review of the code
shows: a wiped voter promises nothing about plans until it has recovered
holds: the plan stays aborted
run: 30s
cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s}
timeline:
  - 1s: rebalance slots 0..999 to n2 strategy gradual keys 4000/s via n2
  - 1.5s: rebalance pause via n2
  - 3s: isolate n1 for 3s
  - 3.1s: rebalance abort via n2
  - 4s: expect n2 n3 answer CLUSTER REBALANCE STATUS -> *state abort*
  - 5s: isolate n3 for 10s
  - 5s: kill n2 losing disk restart after 100ms
  - 9s: admin n1 CLUSTER REBALANCE PACE STRATEGY immediate
  - 10s: admin n1 CLUSTER REBALANCE RESUME VERSION 1
finally:
  - rebalance is aborted
