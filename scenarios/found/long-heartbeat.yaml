# The heartbeat is nearly as long as the node timeout, and the network loses a few datagrams.
#
# Source: a trial of settings. Leases ended before their renewal, and one lost probe made a healthy
# primary a suspect.
#
# Must hold: the nodes probe three times in each node timeout, so no shard stops.

scenario: long heartbeat
version: 1
source: a trial of settings
shows: leases end between two heartbeats
holds: a node uses at most a third of the node timeout as its heartbeat
seed: 1..200
run: 10s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s, heartbeat: 990ms}

network:
  default: latency lognormal 2ms p99 10ms  loss 0.1%

eventually:
  - within 1s of 0s: all slots served

finally:
  - no election
