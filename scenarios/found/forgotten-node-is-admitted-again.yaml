# A forgotten replica runs on until its ban ends, and the others admit it again.
#
# Source: the hunt, shrunk.
#
# Shows: it still took itself for forgotten, so it did not serve when its primary failed.
#
# Must hold: it is a member like any other.

scenario: forgotten node is admitted again
version: 1
source: the hunt, shrunk
shows: the ban of a running node ends
holds: that node can take over
seed: 1
run: 10s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 500ms, forget: 2s}

timeline:
  - 1s: forget n2 on n3
  - 8s: kill n1  as crash

eventually:
  - within 1500ms of crash: all slots served
