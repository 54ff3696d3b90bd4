# Ranges move under writes where a round trip takes 0.6 s.
#
# Source: a trial of slow links.
#
# Shows: the target and its replica needed more than a second to confirm the last writes. The
# source gave up each pause after one second, so the move failed every time.
#
# Must hold: the limit of the pause grows with the retries, and the move ends.

scenario: ranges move over slow links
version: 1
source: a trial of slow links
shows: a move under writes never ends
holds: the pause may take longer with each retry
seed: 1..20
run: 60s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 15s}

network:
  default: latency 300ms
  clients: latency 250us

workload:
  - w: clients 2 rate 50/s keys uniform 200 only slots 0..3 mix set 1 timeout 5s

timeline:
  - 5s: rebalance slots 0..99 to n2

always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots moved = 100
