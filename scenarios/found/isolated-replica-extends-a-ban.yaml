# A replica is cut off just after a FORGET of its mate. It extended the ban, and on its return the others forgot that
# mate again, which had the last copy.
#
# Source: a review of the code.
#
# Shows: a ban ends on time at every node.
#
# Must hold: the shard is served.

scenario: isolated replica extends a ban
version: 1
source: a review of the code
shows: a ban ends on time at every node
holds: the shard is served
seed: 1
run: 70s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2 n3, b: n4, c: n5}
  settings: {node-timeout: 2s, forget: 5s}
workload:
  - kv: clients 2 rate 20/s keys uniform 200 mix set 1 until 25s
timeline:
  - 1s: isolate n3 for 29s
  - 1.1s: forget n2 on n1 n3
  - 29.5s: power off n1
finally:
  - no acknowledged write is lost
  - all slots served
