# An lww member restarts with async and without maxmemory, beside a primary that has evicted keys.
#
# Source: a directed trial.
#
# Shows: the primary still takes it for a cache, and its full copy removes these keys.
#
# Must hold: the primary first gets a new heartbeat from every member.

scenario: member lifts its limit for async
version: 1
source: a directed trial
shows: the primary still takes it for a cache, and its full copy removes these keys
holds: the primary first gets a new heartbeat from every member
seed: 1
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings:
    active-replica: yes
    coordination: raft
    maxmemory: 1GB
    maxmemory-policy: allkeys-lru
timeline:
  - 3s: expect n1 answers SET {b}k 1
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 8s: admin n1 CONFIG SET active-replica no
  - 9s: expect n2 answers GET {b}k -> 1
  - 10s: restart n2 with active-replica=no maxmemory=0
  - 15s: admin n1 CONFIG SET maxmemory 0
  - 24s: expect n1 answers GET {b}k -> 1
