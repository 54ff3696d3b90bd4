# A replica hears that the lost voters are forgotten before it hears that this is settled.
#
# Source: random faults around CLUSTER FORGET-LOST.
#
# Shows: it had found no majority, and never looked again.
#
# Must hold: it stands when the change is settled.

scenario: survivor never stands
version: 1
source: random faults in a recovery
shows: a surviving replica never takes over
holds: all slots are served
seed: 10082
run: 17376ms

cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: epoch-vote, replication: async, voters: all}

network:
  default: latency normal 10ms 2000us

timeline:
  - 1500.000ms: migrate slots 2..5 from primary of shard a to primary of shard b
  - 1576.441ms: kill n1 n3 n4 n6
  - 4076.441ms: admin n2 CLUSTER FORGET-LOST n1 n3 n4 n6 ACCEPT-LOSS
  - 4376.441ms: admin n2 CLUSTER FORGET-LOST n1 n3 n4 n6 ACCEPT-LOSS
  - 7376.441ms: admin n5 CLUSTER FORGET-LOST n1 n3 n4 n6 ACCEPT-LOSS
  - 10376ms: admin n2 PING  as calm

always:
  - at most one node serves writes of a slot

eventually:
  - within 6s of calm: all slots served
