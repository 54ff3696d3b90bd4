# n1 deletes an evicted hash and writes a field anew. Then the old sum of n2 arrives.
#
# Source: a directed trial.
#
# Shows: deleted increments count again.
#
# Must hold: they stay deleted.

scenario: deleted sum joins a new field
version: 1
source: a directed trial
shows: deleted increments count again
holds: they stay deleted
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
  - 1s: expect n2 answers HINCRBY h a 2
  - 3s: admin n1 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 4s: hold n2 -> n1 for 4s
  - 4s: hold n1 -> n2 for 8s
  - 5s: expect n2 answers HINCRBY h a 8
  - 5.9s: admin n1 CONFIG SET maxmemory 100mb
  - 6s: expect n1 answers DEL h
  - 7s: expect n1 answers HINCRBY h a 100 -> 100
  - 10s: expect n1 answers HGET h a -> 10?
  - 30s: expect n1 n2 answer HGET h a -> 10?
