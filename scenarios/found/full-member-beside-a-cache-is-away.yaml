# One lww member evicts, and the other keeps all keys. The full one is away for long.
#
# Source: a directed trial.
#
# Shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted.
#
# Must hold: the cache keeps its deletes until the full member is back.

scenario: full member beside a cache is away
version: 1
source: a directed trial
shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted
holds: the cache keeps its deletes until the full member is back
seed: 1
run: 31s
cluster:
  nodes: n1..n2
  shards: 1 x 1 primary + 1 replicas
  settings: {active-replica: yes, node-timeout: 2s, appendfsync: everysec, lww-absent-max: 4s}
network:
  default: latency 1ms
finally:
  - replicas converge
timeline:
  - 1s: expect n1 answers SET keep 1, SET d 1
  - 3s: admin n1 n2 SAVE
  - 4s: admin n2 CONFIG SET maxmemory-policy allkeys-lru
  - 5s: admin n2 CONFIG SET maxmemory 1
  - 8s: kill n1 restart after 14s
  - 9s: expect n2 answers CONFIG SET maxmemory 100mb, SET x 1, DEL x
  - 25s: admin n2 CONFIG SET maxmemory 0
  - 30s: expect n1 answers GET keep -> 1
