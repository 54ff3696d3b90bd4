# The only primary of a new cluster dies before CLUSTER BOOTSTRAP, and is forgotten.
#
# Source: a directed search.
#
# Shows: Its successor needs a log, and the command was only for primaries with slots.
#
# Must hold: A replica takes the command, founds the log, and then takes over.

scenario: bootstrap without a primary
version: 1
source: a directed search
shows: a cluster without a log has lost its only primary
holds: a replica takes CLUSTER BOOTSTRAP
seed: 1
run: 8s

cluster:
  nodes: n1..n5
  shards: {a: n1..n4}
  settings: {node-timeout: 500ms, coordination: raft, bootstrap: manual, voters: all}
  witnesses: n5
  formed: no

timeline:
  - 500ms: kill n1
  - 1500ms: forget n1 on n5
  - 2s..5s/500ms: admin n2 CLUSTER BOOTSTRAP
  - 5s: failover n2 force

finally:
  - all slots served
