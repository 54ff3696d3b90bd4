# A shard without keys opens a slot, and clients write its keys at the target. The source loses its disk.
#
# Source: a directed scenario.
#
# Shows: the source did not search for unknown moves, so the keys stayed where no client found them.
#
# Must hold: the keys come back.

scenario: wiped source never had a key
version: 1
source: a directed scenario
shows: a wiped source that never had data forgets its open slot
holds: the keys at the target come back
seed: 1..20
run: 8s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s}

network:
  default: latency 20ms

timeline:
  - 100ms: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 500ms: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 900ms: admin n1 SET b 1
  - 1s: expect n2 answers ASKING, SET b 1 -> OK
  - 2s: kill n1 losing disk restart after 0s
  - 5s: expect n1 answers GET b -> 1
