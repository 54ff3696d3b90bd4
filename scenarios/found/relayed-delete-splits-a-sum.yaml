# n2 removes the old part of a sum for a delete of n1. That delete reaches the writer of the sum later.
#
# Source: a directed trial.
#
# Shows: the delete takes the rest of the sum, too.
#
# Must hold: the last increment stays.

scenario: relayed delete splits a sum
version: 1
source: a directed trial
shows: the delete takes the rest of the sum, too
holds: the last increment stays
seed: 62
run: 31s
cluster:
  nodes: n1 n2 n3
  shards: {a: n1 n2 n3}
  settings: {replication: lww, node-timeout: 1s, appendfsync: always, lww-compare-every: 1s}
always:
  - the data model explains every answer and the final data
network:
  n1 <-> n2: latency 100ms
  n1 <-> n3: latency 20ms
  n2 <-> n3: latency 20ms
timeline:
  - 1500ms: expect n3 answers HINCRBY {b}h1 a 1, HINCRBY {b}h1 b 1
  - 3000ms: admin n1 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 5900ms: cut n2 -> n1 for 966ms
  - 5900ms: cut n3 <-> n1 for 1930ms
  - 6001ms: expect n1 answers DEL {b}h1
  - 7104ms: expect n3 answers HINCRBY {b}h1 a 8
  - 7568ms: expect n3 answers HINCRBY {b}h1 a 16
  - 12000ms: admin n1 CONFIG SET maxmemory 100mb
  - 30s: expect n1 n2 n3 answer HGET {b}h1 a -> ??
