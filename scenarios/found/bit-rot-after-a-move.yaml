# Bits flip in the logs of targets without replicas, just after they have received slots.
#
# Source: orrery hunt.
#
# Shows: Eight targets sync the moved keys, the source deletes them, and the targets crash within a
# second.
#
# Must hold: Each log has marked the moved keys as synced, so no target drops them as a torn write.

scenario: bit rot after a move
version: 1
source: orrery hunt
shows: damage to keys that have just moved
holds: no node starts without them

seed: 3
run: 9s

cluster:
  nodes: n1..n9
  shards: 9 x 1 primary
  settings: {node-timeout: 1s}

disk:
  default: bitrot 30%

workload:
  - burst: clients 8 rate 500/s keys unique only slots 0..799 mix set 1 from 1s until 1200ms

timeline:
  - 4100ms: rebalance slots 0..99 to n2 strategy immediate
  - 4200ms: rebalance slots 100..199 to n3 strategy immediate
  - 4300ms: rebalance slots 200..299 to n4 strategy immediate
  - 4400ms: rebalance slots 300..399 to n5 strategy immediate
  - 4100ms: migrate slots 400..419 from n1 to n6
  - 4100ms: migrate slots 500..519 from n1 to n7
  - 4100ms: migrate slots 600..619 from n1 to n8
  - 4100ms: migrate slots 700..719 from n1 to n9
  - 4900ms: stop n2..n9 restart after 100ms

always:
  - the data model explains every answer and the final data
