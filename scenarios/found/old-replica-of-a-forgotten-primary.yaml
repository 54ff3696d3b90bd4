# A replica is paused for longer than replica-validity, and its primary dies meanwhile. An operator
# forgets the primary.
#
# Must hold: the replica takes over, because no newer copy is left.
scenario: old replica of a forgotten primary
version: 1
source: a sweep with a node that stays dead
shows: the replica stays too old
holds: it takes over
seed: 1..5
run: 25s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, coordination: raft}
workload:
  - w: clients 1 rate 20/s keys uniform 20 mix set 1 until 4s
timeline:
  - 2s: pause n6 for 13s
  - 3s: power off n3
  - 20s: forget n3 on n1
finally:
  - all slots served
