# One lww member evicts, and the other keeps all keys. The full one cannot store a delete, and
# restarts.
#
# Source: a directed trial.
#
# Shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted.
#
# Must hold: the cache keeps the deletes that the full member has not stored.

scenario: full member beside a cache has a full disk
version: 1
source: a directed trial
shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted
holds: the cache keeps the deletes that the full member has not stored
seed: 1
run: 31s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s, appendfsync: everysec}
network:
  default: latency 1ms
finally:
  - replicas converge
timeline:
  - 1s: expect n1 answers SET keep 1, SET d 1
  - 3s: admin n1 n2 SAVE
  - 4s: admin n2 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n2 CONFIG SET maxmemory 1
  - 8s: disk full n1 for 12s
  - 9s: expect n2 answers DEL d
  - 19s: kill n1 restart after 2s
  - 25s: admin n2 CONFIG SET maxmemory 0
  - 30s: expect n1 answers GET keep -> 1
