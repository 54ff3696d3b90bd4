# A plan drains a cache while it is down, and the next plan is running when it returns. It took its slots back.
#
# Source: a review of the code.
#
# Shows: a cache notices that it has missed a whole plan.
#
# Must hold: the drained cache stays empty.

scenario: cache misses a plan and sees the next
version: 1
source: a review of the code
shows: a cache notices that it has missed a whole plan
holds: the drained cache stays empty
run: 30s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: kill n1  restart after 15s
  - 1100ms: rebalance slots 0..4095 to n2 strategy immediate via n2
  - 14s: expect n2 answers CLUSTER REBALANCE STATUS -> *state done*
  - 15s: rebalance slots 16000..16383 to n3 strategy gradual keys 500/s via n2
finally:
  - n1 owns no slot
