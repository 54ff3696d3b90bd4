# The DEL of a spread hash reaches the target of a move early, and its source late.
#
# Source: written after a failure of the hunt.
#
# Shows: the field moved in between, so neither shard deleted it.
#
# Must hold: all shards are asked again if a part of the key has moved meanwhile.

scenario: spread delete misses a moving part
version: 1
source: a failure of the hunt
shows: a field moves between the two parts of a DEL
holds: the field is deleted
seed: 1
run: 3s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, hash-slot-by: field}

network:
  default: latency 1ms

timeline:
  - 100ms: expect n3 answers HSET h {06S}a 1
  - 200ms: hold n3 -> n1 for 200ms
  - 210ms: admin n3 DEL h
  - 220ms: migrate slots 0..0 from n1 to n2
  - 1s: expect n3 answers HGET h {06S}a -> nil
