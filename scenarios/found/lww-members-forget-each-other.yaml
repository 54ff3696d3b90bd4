# Two of three members of lww get CLUSTER FORGET of each other at the same time.
#
# Source: a trial of routine operations.
#
# Shows: each counted on the other for its last writes.
#
# Must hold: both wait for the third member.

scenario: lww members forget each other
version: 1
source: a trial of routine operations
shows: a member that leaves is no copy
holds: no acknowledged write is lost
seed: 3
run: 12s
cluster:
  nodes: n1..n9
  shards: 3 x 1 primary + 2 replicas
  settings: {active-replica: yes, coordination: epoch-vote, node-timeout: 2s, hash-slot-by: field}
network:
  default: latency 5ms
  n1 <-> n4: latency 30ms
disk:
  default: sync exp 25ms
workload:
  - log: clients 45 pinned to n1 n4 n7 rate 900/s keys unique only slots 0..9 mix set 1 from 1.8s until 2700ms
  - red: clients 20 asks any member rate 300/s keys uniform 200 only slots 0..9 mix set 3 del 2 incr 2 hset 2 hdel 1 from 1.5s until 3200ms
timeline:
  - 2000ms: forget n4 on n7
  - 2000ms: forget n7 on n4
always:
  - no deleted key returns
  - the data model explains every answer and the final data
finally:
  - acknowledged writes lost = 0
