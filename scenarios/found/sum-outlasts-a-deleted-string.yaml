# n1 replaces an evicted hash with a string and deletes that, while n2 continues a sum in the hash.
#
# Source: a directed trial.
#
# Shows: the deleted increments return.
#
# Must hold: the sum goes, as after a plain DEL.

scenario: sum outlasts a deleted string
version: 1
source: a directed trial
shows: the deleted increments return
holds: the sum goes, as after a plain DEL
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
  - 1s: expect n2 answers HINCRBY h a 100
  - 3s: admin n1 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
  - 4s: cut n1 <-> n2 for 4s
  - 5.9s: admin n1 CONFIG SET maxmemory 100mb
  - 6s: expect n1 answers SET h v, DEL h
  - 7s: expect n2 answers HINCRBY h a 8
  - 30s: expect n1 n2 answer HGET h a -> nil
