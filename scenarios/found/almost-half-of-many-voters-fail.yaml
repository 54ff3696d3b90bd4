# Eleven of 24 voters lose power. The low fanout stands for a cluster with hundreds of nodes.
#
# Source: a directed trial.
#
# Shows: the other primaries ask too few living voters, and lose their leases again and again.
#
# Must hold: these primaries serve without a break.

scenario: almost half of many voters fail
version: 1
source: a directed trial
shows: the other primaries ask too few living voters, and lose their leases again and again
holds: these primaries serve without a break
seed: 1
run: 7s
cluster:
  nodes: n1..n48
  shards: 24 x 1 primary + 1 replica
  settings: {node-timeout: 2s, probe-fanout: 1, failover: no}
timeline:
  - 1s: power off n14..n24
  - when n1..n13 is fenced: kill n1  # The break is short, so this line makes it last.
finally:
  - n1 serves writes
