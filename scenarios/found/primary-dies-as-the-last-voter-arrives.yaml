# The last voter of a new cluster starts, and a primary loses power 20 ms later.
#
# Source: a test on real nodes.
#
# Shows: the new voter compared maps only at its next heartbeat, so it never voted.
#
# Must hold: the replica takes over.
#
# With `coordination: raft` the result differs: the primary dies before the log is founded.

scenario: primary dies as the last voter arrives
version: 1
source: a test on real nodes
shows: the new voter compared maps only at its next heartbeat, so it never voted
holds: the replica takes over
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  formed: no
timeline:
  - 0ms: isolate n3 for 2s
  - 1s: kill n3 losing disk restart after 1s
  - 2020ms: power off n1
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
