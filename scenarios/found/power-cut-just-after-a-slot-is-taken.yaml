# A shard takes a half-moved slot from a dead owner, and its primary loses power. With `appendfsync: everysec` it came
# back with the slot, but without its search for the moved keys.
#
# Source: a review of the code.
#
# Shows: the search for moved keys is synced.
#
# Must hold: the primary gets the moved key.

scenario: power cut just after a slot is taken
version: 1
source: a review of the code
shows: the search for moved keys is synced
holds: the primary gets the moved key
seed: 427
run: 40s
cluster:
  nodes: n1..n6
  shards: {a: n1, b: n2, c: n3 n4, d: n5, e: n6}
  settings: {node-timeout: 2s, appendfsync: everysec, coordination: epoch-vote}
network:
  default: latency 10ms
timeline:
  - 1000ms: expect n1 answers SET {f}k moved
  - 1000ms: expect n3 answers SET {c}k 1
  - 1200ms: admin n2 CLUSTER SETSLOT 3168 IMPORTING n1
  - 1400ms: admin n1 CLUSTER SETSLOT 3168 MIGRATING n2
  - 1600ms: expect n1 answers MIGRATE 10.0.0.2 7000 {f}k 0 1000 -> OK
  - 3000ms: kill n1 restart after 18s
  - 8000ms: admin n3 CLUSTER SETSLOT 3168 NODE n3
  - 8093ms: power off n3 restart after 20ms
  - 38000ms: expect n3 answers GET {f}k -> moved
