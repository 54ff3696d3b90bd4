# An lww member deletes a hash that it has evicted, while another one increments a field.
#
# Source: the hunt, seed 5000904.
#
# Shows: the field keeps its whole sum from before the delete.
#
# Must hold: the old sum goes, and a hash that was not evicted keeps the new increment.

scenario: delete of an evicted hash meets an increment
version: 1
source: the hunt, seed 5000904
shows: the field keeps its whole sum from before the delete
holds: the old sum goes, and a hash that was not evicted keeps the new increment
seed: 1
run: 26s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {replication: lww, node-timeout: 2s}
timeline:
  - 1s: expect n2 answers HINCRBY evicted f 100, EXPIRE evicted 999, HINCRBY kept f 100
  - 4s: admin n1 CONFIG SET maxmemory-policy volatile-lru
  - 5s: admin n1 CONFIG SET maxmemory 1
  - 8s: cut n1 <-> n2 for 7s
  - 11s: expect n1 answers DEL evicted -> 0
  - 11s: expect n1 answers DEL kept -> 1
  - 13s: expect n2 answers HINCRBY evicted f 1, HINCRBY evicted new 1, HINCRBY kept f 1
  - 25s: expect n2 answers HGET evicted f -> nil
  - 25s: expect n2 answers HGET evicted new -> 1
  - 25s: expect n2 answers HGET kept f -> 1
