# Hashes are spread by field. A client sends EXPIRE with 0 seconds, and then writes a field again. The
# owner of that field has a slower clock.
#
# Source: a trial on real nodes.
#
# Shows: that owner got a deadline in its near future, which then took the new field.
#
# Must hold: every owner deletes its fields at once.

scenario: field follows expire 0 on a slow clock
version: 1
source: a trial on real nodes
shows: EXPIRE with 0 seconds took a field that was written after it
holds: every owner deletes its fields at once
seed: 1..5
run: 4s

cluster:
  nodes: n1 n2
  shards: {a: n1, b: n2}
  settings: {hash-slot-by: field}

clocks:
  n2: skew -100ms

timeline:
  - 2s: expect n1 answers HSET h a 1 -> 1, EXPIRE h 0 -> 1, HSET h a 2 -> 1
  - 3s: expect n1 answers HGET h a -> 2, TTL h -> -1
