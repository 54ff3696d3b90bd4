# The replica of a cache loses power while its primary deletes exported keys. The cache takes the slot back without
# waiting for that replica.
#
# Source: a review of the code.
#
# Shows: a cache waits for no silent replica.
#
# Must hold: the slot is served.

scenario: cache takes an exported slot back
version: 1
source: a review of the code
shows: a cache waits for no silent replica
holds: the slot is served
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 15s, replication: cache}
timeline:
  - 1s: expect n1 answers SET b old
  - 2s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n2
  - when move reaches cleaning: power off n4 once
  - 4s: admin n2 CLUSTER DELSLOTS 3300
  - 5s: admin n1 CLUSTER ADDSLOTS 3300
finally:
  - no command is refused
