# The replica of a cache misses a plan, and takes over while another plan waits. It then dies for a while. It still
# remembered the missed plan, and so asked for no slots.
#
# Source: a review of the code.
#
# Shows: a serving cache forgets ended plans.
#
# Must hold: the cache gets its slots back.

scenario: cache replica misses a plan and takes over
version: 1
source: a review of the code
shows: a serving cache forgets ended plans
holds: the cache gets its slots back
run: 70s
cluster:
  nodes: n1..n5
  shards: {a: n1 n5, b: n2, c: n3, d: n4}
  settings: {node-timeout: 2s, replication: cache}
timeline:
  - 1s: kill n5 restart after 5s
  - 2s: rebalance slots 16000..16100 to n3 strategy immediate via n2
  - 10s: kill n5 restart after 1s
  - 15s: rebalance slots 16200..16383 to n3 strategy off-peak window 22:00-23:00 via n2
  - 20s: kill n1
  - 30s: expect n5 answers SET b 1
  - 35s: kill n5 restart after 10s
  - 60s: expect n5 answers SET b 1
