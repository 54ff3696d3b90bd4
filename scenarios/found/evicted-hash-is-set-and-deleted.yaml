# n1 replaces an evicted hash with a string and deletes that. Only the delete reaches n2.
#
# Source: a directed trial.
#
# Shows: the old fields return.
#
# Must hold: the hash stays deleted.

scenario: evicted hash is set and deleted
version: 1
source: a directed trial
shows: the old fields return
holds: the hash stays deleted
seed: 1
run: 31s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 1s}
network:
  default: latency 20ms
always:
  - the data model explains every answer and the final data
timeline:
  - 1s: expect n1 answers HSET h f old
  - 3s: admin n1 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 4s: cut n1 <-> n2 for 3s
  - 5.9s: admin n1 CONFIG SET maxmemory 100mb
  - 6s: expect n1 answers SET h v, DEL h -> 1
  - 6.2s: stop n1 restart after 100ms
  - 30s: expect n1 n2 answer HGETALL h -> empty
