# The disk of a member is full when it agrees to found a Raft log.
#
# Source: random faults around CLUSTER FORGET-LOST.
#
# Shows: it never asked for the result of that attempt, and refused all later ones.
#
# Must hold: it repeats the write.

scenario: agreement is not stored
version: 1
source: random faults in a recovery
shows: no log is ever founded
holds: the survivors found one
seed: 10017
run: 17768ms

cluster:
  nodes: n1..n9
  shards: {a: n1 n2 n3, b: n4 n5 n6, c: n7 n8 n9}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, replication: async, voters: all}

network:
  default: latency normal 10ms 2000us

timeline:
  - 1500.000ms: rebalance slots 2..3 to primary of shard b strategy immediate
  - 1610.683ms: failover n5
  - 1671.503ms: kill n1 n2 n6 n7 n8
  - 4171.503ms: admin n9 CLUSTER FORGET-LOST n1 n2 n6 n7 n8 ACCEPT-LOSS
  - 4178.722ms: disk full n9 for 960ms
  - 4517.864ms: admin n4 CLUSTER FORGET-LOST n1 n2 n6 n7 n8 ACCEPT-LOSS
  - 4767.563ms: power off n4 restart after 1077ms
  - 4768.837ms: disk full n5 for 743ms
  - 7768.837ms: admin n4 CLUSTER FORGET-LOST n1 n2 n6 n7 n8 ACCEPT-LOSS
  - 10768ms: admin n3 PING  as calm

always:
  - at most one node serves writes of a slot

eventually:
  - within 6s of calm: all slots served
