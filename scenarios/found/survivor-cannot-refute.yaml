# Two primaries survive. One forgets the lost voters, and declares the other failed for its lack of a
# majority.
#
# Source: random faults around CLUSTER FORGET-LOST.
#
# Shows: the other one needed the lost voters to refute that, and a refutation to learn that they no
# longer count.
#
# Must hold: it refutes when a peer says that the change of voters is settled.

scenario: survivor cannot refute
version: 1
source: random faults in a recovery
shows: a survivor never serves
holds: both serve
seed: 10115
run: 17319ms

cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: epoch-vote, replication: async, voters: all}

network:
  default: latency normal 1ms 200us

timeline:
  - 1500.000ms: isolate n4 for 292ms
  - 1514.695ms: migrate slots 2..5 from primary of shard a to primary of shard b
  - 1519.927ms: kill n2 n3 n5 n6
  - 4019.927ms: admin n4 CLUSTER FORGET-LOST n2 n3 n5 n6 ACCEPT-LOSS
  - 4319.927ms: admin n4 CLUSTER FORGET-LOST n2 n3 n5 n6 ACCEPT-LOSS
  - 7319.927ms: admin n4 CLUSTER FORGET-LOST n2 n3 n5 n6 ACCEPT-LOSS
  - 10319ms: admin n1 PING  as calm

always:
  - at most one node serves writes of a slot

eventually:
  - within 6s of calm: all slots served
