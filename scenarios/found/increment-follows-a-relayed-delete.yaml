# n1 deletes an evicted hash. n3 learns the result from n2, adds to a field, and then gets the delete itself.
#
# Source: a directed trial.
#
# Shows: the delete takes the new increment for a part of the old sum.
#
# Must hold: the increment stays.

scenario: increment follows a relayed delete
version: 1
source: a directed trial
shows: the delete takes the new increment for a part of the old sum
holds: the increment stays
seed: 1
run: 31s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, node-timeout: 1s}
network:
  default: latency 20ms
always:
  - the data model explains every answer and the final data
timeline:
  - 1s: expect n3 answers HINCRBY h a 2
  - 3s: admin n1 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 4s: cut n1 <-> n2 for 3s
  - 4s: cut n1 <-> n3 for 8s
  - 5.9s: admin n1 CONFIG SET maxmemory 100mb
  - 6s: expect n1 answers DEL h
  - 10s: expect n3 answers EXISTS h -> 0, HINCRBY h a 64 -> 64
  - 30s: expect n1 n2 n3 answer HGET h a -> 64
