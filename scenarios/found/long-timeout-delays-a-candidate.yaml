# The node timeout is an hour, and a primary is killed soon after the start of the cluster.
#
# Source: a trial of changed settings.
#
# Shows: its replica waited a tenth of the node timeout before it stood.
#
# Must hold: a dead process is replaced at once, whatever the timeout is.

scenario: long timeout delays a candidate
version: 1
source: a trial of changed settings
shows: a delay grew with the node timeout
holds: the shard fails over
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 1s: admin n1..n6 CONFIG SET node-timeout 1h
  - 3s: kill n1
eventually:
  - within 5s of 3s: all slots served
