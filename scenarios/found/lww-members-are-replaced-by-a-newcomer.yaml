# A node joins a shard of lww, and both old members are forgotten while it still fetches the data.
#
# Source: a trial of routine operations.
#
# Shows: the last old member counted the newcomer as a copy, and the data were lost unlisted.
#
# Must hold: CLUSTER FORGET waits until a member that stays has all data.

scenario: lww members are replaced by a newcomer
version: 1
source: a trial of routine operations
shows: a newcomer is no copy yet
holds: no acknowledged write is lost
seed: 1
run: 9s
cluster:
  nodes: n1..n6
  spares: n7
  shards: 3 x 1 primary + 1 replica
  settings: {replication: lww, coordination: raft, node-timeout: 2s}
network:
  default: latency 20ms
disk:
  default: sync exp 5ms
workload:
  - log: clients 40 pinned to n1 n4 rate 600/s keys unique only slots 0..9 mix set 1 from 1s until 3000ms
timeline:
  - 2s: join n7 as replica of a
  - 2300ms: forget n1 on n2
  - 2700ms: forget n4 on n3
finally:
  - acknowledged writes lost = 0
