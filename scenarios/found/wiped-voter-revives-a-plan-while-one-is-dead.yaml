# A plan is aborted while one of three voters is cut off. A second voter loses its disk, and the third dies. The first
# two resumed the plan.
#
# Source: a review of the code.
#
# Shows: for plans, a wiped voter also waits for dead voters.
#
# Must hold: the plan stays aborted.

scenario: wiped voter revives a plan while one is dead
version: 1
source: a review of the code
shows: for plans, a wiped voter also waits for dead voters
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
  - 5s: kill n3 restart after 10s
  - 5s: kill n2 losing disk restart after 100ms
  - 9s: admin n1 CLUSTER REBALANCE PACE STRATEGY immediate
  - 10s: admin n1 CLUSTER REBALANCE RESUME VERSION 1
finally:
  - rebalance is aborted
