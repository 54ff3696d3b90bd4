# The node timeout is raised to an hour and lowered again. Then one primary falls silent, and
# another one does after the other nodes have restarted.
#
# Source: a trial of changed settings.
#
# Shows: the log kept the longest timeout for ever, and the voters waited that long for the old
# primaries.
#
# Must hold: both shards fail over by the present timeout.

scenario: raft leases get shorter again
version: 1
source: a trial of changed settings
shows: a past setting delayed failovers
holds: both shards fail over
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 1s:  admin n1..n6 CONFIG SET node-timeout 1h
  - 3s:  admin n1..n6 CONFIG SET node-timeout 1s
  - 6s:  isolate n1 for 6s
  - 15s: restart n1 n3 n4 n6
  - 19s: isolate n2
always:
  - at most one node serves writes of a slot
eventually:
  - within 3s of 6s: n4 serves writes
  - within 3s of 19s: n5 serves writes
