# Under `raft` all survivors lose their power just after CLUSTER FORGET-LOST.
#
# Source: random faults around CLUSTER FORGET-LOST.
#
# Shows: no log and no file had the removal, and a new primary waited for its lost predecessor.
#
# Must hold: the survivors store who is forgotten.

scenario: lost nodes come back
version: 1
source: random faults in a recovery
shows: a primary waits for a forgotten node
holds: all slots are served
seed: 10081
run: 20709ms

cluster:
  nodes: n1..n6
  shards: {a: n1 n2 n3, b: n4 n5 n6}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, replication: async, voters: all}

network:
  default: latency normal 1ms 200us

timeline:
  - 1500.000ms: migrate slots 2..5 from primary of shard a to primary of shard b
  - 1512.692ms: migrate slots 2..5 from primary of shard a to primary of shard b
  - 1522.665ms: kill n2 n3 n4 n6
  - 4022.665ms: admin n1 CLUSTER FORGET-LOST n2 n3 n4 n6 ACCEPT-LOSS
  - 4318.541ms: power off n1 n5 restart after 137ms
  - 4326.438ms: isolate n5 for 281ms
  - 7326.438ms: admin n1 CLUSTER FORGET-LOST n2 n3 n4 n6 ACCEPT-LOSS
  - 7533.961ms: kill n1 restart after 0s
  - 7709.312ms: isolate n1 for 256ms
  - 10709.312ms: admin n1 CLUSTER FORGET-LOST n2 n3 n4 n6 ACCEPT-LOSS
  - 13709ms: admin n1 PING  as calm

always:
  - at most one node serves writes of a slot

eventually:
  - within 6s of calm: all slots served
