# A plan drains a cache while it is down. The cache returns, learns of the plan, and restarts. It then took its slots
# back.
#
# Source: a review of the code.
#
# Shows: a cache stores which slots a plan has sent away.
#
# Must hold: the drained cache stays empty.

scenario: cache misses a plan and restarts twice
version: 1
source: a review of the code
shows: a cache stores which slots a plan has sent away
holds: the drained cache stays empty
run: 30s
cluster:
  nodes: n1..n4
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: kill n1  restart after 15s
  - 1100ms: rebalance slots 0..4095 to n2 strategy immediate via n2
  - 16.1s: kill n1 restart after 1s
finally:
  - n1 owns no slot
