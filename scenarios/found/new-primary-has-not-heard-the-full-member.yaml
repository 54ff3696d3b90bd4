# A new lww primary has its data from an evicting member, and the full member is cut off.
#
# Source: a directed trial.
#
# Shows: the shard changes to async just after the heal, without the evicted keys.
#
# Must hold: the primary first gets a new heartbeat from every member.

scenario: new primary has not heard the full member
version: 1
source: a directed trial
shows: the shard changes to async just after the heal, without the evicted keys
holds: the primary first gets a new heartbeat from every member
seed: 1
run: 40s
cluster:
  nodes: n1..n5
  spares: n1
  shards: {a: n5 n2, b: n3 n4}
  settings:
    active-replica: yes
    coordination: raft
    node-timeout: 2s
    voters: all
timeline:
  - 3s: expect n5 answers SET {b}k 1
  - 4s: admin n5 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n5 CONFIG SET maxmemory 1
  - 6s: isolate n2 for 8s
  - 7s: join n1 as replica of shard a
  - 11s: failover n1
  - 11.5s: expect n2 answers GET {b}k -> 1
  - 12s: admin n1 n2 n5 CONFIG SET active-replica no
  - 39s: expect n1 answers GET {b}k -> 1
