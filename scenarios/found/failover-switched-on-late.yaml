# An operator switches failover on at a replica after its primary has been declared failed.
#
# Must hold: the replica takes over.
scenario: failover switched on late
version: 1
source: a sweep with a node that stays dead
shows: the replica does not notice the new setting
holds: it takes over
seed: 1..5
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s}
timeline:
  - 1s: admin n4 CONFIG SET failover no
  - 2s: power off n1
  - 5s: admin n4 CONFIG SET failover yes
finally:
  - all slots served
