# One lww member evicts, and the other keeps all keys. The full one loses power after a delete.
#
# Source: a directed trial.
#
# Shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted.
#
# Must hold: the full member tells nothing that its disk lacks.

scenario: full member beside a cache loses power
version: 1
source: a directed trial
shows: it is rebuilt from the cache, and drops the old keys that the cache has evicted
holds: the full member tells nothing that its disk lacks
seed: 1
run: 90s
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
  - 10.1s: expect n1 answers SET w 1
  - 10.2s: expect n1 answers DEL d, GET keep -> 1
  - 10.5s: power off n1 restart after 50ms
  - 25s: admin n2 CONFIG SET maxmemory 0
  - 30s: expect n1 answers GET keep -> 1
