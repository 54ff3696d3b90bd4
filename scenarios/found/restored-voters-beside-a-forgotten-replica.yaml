# A cluster is restored from a backup in which a replica is forgotten.
#
# With `coordination: raft` the result differs: the restored nodes elect a leader only after 10 s.
#
# Source: a review of the code.
#
# Shows: a restored voter waits for no forgotten member.
#
# Must hold: the shard is served before a lease has passed.

scenario: restored voters beside a forgotten replica
version: 1
source: a review of the code
shows: a restored voter waits for no forgotten member
holds: the shard is served before a lease has passed
seed: 1
run: 60s
cluster: {nodes: n1..n6, shards: 3 x 1 primary + 1 replica, settings: {node-timeout: 15s}}
timeline:
  - 16s: kill n4
  - 18s: forget n4 on n1
  - 22s: kill n1 n2 n3 n5 n6 taking a backup restart after 100ms
  - 30s: kill n1 n2 n3 n5 n6 restoring the backup restart after 100ms as crash
eventually:
  - within 8s of crash: slots of shard a served
