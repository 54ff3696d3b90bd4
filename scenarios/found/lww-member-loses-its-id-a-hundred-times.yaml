# A member of an lww shard restarts again and again without its id, and nobody forgets the old ids. A member kept only
# 64 mates, dead ones included. After a restart the living members thus ignored each other, and each acknowledged
# writes that no other got.
#
# Source: a review of the code.
#
# Shows: a member of lww replicates to all members of its shard, however many dead ones it has.
#
# Must hold: the living members have each other's writes.

scenario: lww member loses its id a hundred times
version: 1
source: a review of the code
shows: a member of lww replicates to all members of its shard, however many dead ones it has
holds: the living members have each other's writes
seed: 1
run: 45s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {replication: lww, node-timeout: 1s}
chaos:
  during: 2s..32s
  every: 300ms
  pick:
    - kill n4 losing id restart after 50ms
timeline:
  - 35s: restart n1 n5
  - 42s: expect n1 answers SET {b}1 1
  - 42s: expect n5 answers SET {b}5 1
  - 44s: expect n1 n4 n5 answer MGET {b}1 {b}5 -> 1 1
