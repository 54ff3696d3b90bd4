# A write to an evicted key fetches the old name of a RENAME, whose lww member then dies for good.
#
# Source: a directed trial.
#
# Shows: the cache passes the delete on to the member that has the last copy of the value.
#
# Must hold: the write waits for the new name.

scenario: renaming member dies after a fetch
version: 1
source: a directed trial
shows: the value is under neither name
holds: the write waits for the new name
seed: 1
run: 16s
cluster:
  nodes: n1..n3
  shards: 1 x 1 primary + 2 replicas
  settings: {replication: lww, node-timeout: 2s, lww-compare-every: 3s}
network:
  default: latency 1ms
timeline:
  - 1s: expect n1 answers SET {b}a 1
  - 3s: admin n2 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 7s: expect n2 answers EXISTS {b}a -> 0
  - 7.2s: cut n1 <-> n3
  - 7.2s: drop n1 -> n2 100% for 100ms
  - 7.25s: expect n1 answers RENAME {b}a {b}b
  - 7.301s: expect n2 answers CONFIG SET maxmemory 0, PERSIST {b}a -> *
  - 7.31s: power off n1
  - 15s: expect n3 answers EXISTS {b}a {b}b -> 1
