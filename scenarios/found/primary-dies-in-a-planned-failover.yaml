# A primary loses power for good when its replica asks for votes in a planned failover. That attempt
# expires after the primary has been declared failed.
#
# Must hold: the replica stands again by itself.
scenario: primary dies in a planned failover
version: 1
source: a sweep with a node that stays dead
shows: the replica never stands again
holds: it takes over
seed: 1..5
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s}
workload:
  - w: clients 1 rate 20/s keys uniform 20 mix set 1 until 3s
timeline:
  - 3s: failover n4
  - when n4 stands: power off n1 once
finally:
  - all slots served
