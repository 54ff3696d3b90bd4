# An lww primary has evicted keys that its mate keeps, and their slot is to move.
#
# Source: a directed trial.
#
# Shows: the slot moves without these keys, and the mate deletes them.
#
# Must hold: the move fails until the primary has room to fetch them.

scenario: evicting primary moves a slot
version: 1
source: a directed trial
shows: the slot moves without these keys, and the mate deletes them
holds: the move fails until the primary has room to fetch them
seed: 1
run: 31s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {active-replica: yes, node-timeout: 2s, voters: all, lww-compare-every: 0s, coordination: raft}
timeline:
  - 3s: expect n1 answers SET {b}k 1, HSET {b}h f 2
  - 4s: admin n1 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 8s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n3
  - 14s: expect n2 answers GET {b}k -> 1
  - 15s: admin n1 CONFIG SET maxmemory 100mb
  - 15.01s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 3300 3300 NODE n3
  - 30s: expect n3 n4 answer GET {b}k -> 1
  - 30s: expect n3 n4 answer HGET {b}h f -> 2
