# An lww primary has evicted keys that its mate keeps, and the shard is set to async.
#
# Source: a directed trial.
#
# Shows: the full copy from the primary removes these keys at the mate.
#
# Must hold: the change waits until the primary has fetched them.

scenario: evicting primary changes to async
version: 1
source: a directed trial
shows: the full copy from the primary removes these keys at the mate
holds: the change waits until the primary has fetched them
seed: 1
run: 31s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {active-replica: yes, node-timeout: 2s, voters: all, lww-compare-every: 0s}
timeline:
  - 3s: expect n1 answers SET {b}k 1, HSET {b}h f 2
  - 4s: admin n1 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 8s: admin n1 n2 CONFIG SET active-replica no
  - 15s: admin n1 CONFIG SET maxmemory 100mb
  - 30s: expect n1 answers GET {b}k -> 1
  - 30s: expect n1 answers HINCRBYFLOAT {b}h f 1 -> 3
