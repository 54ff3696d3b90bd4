# All keys of an open slot are at the target. The source loses its disk and starts again.
#
# Source: random scenarios.
#
# Shows: until the target had answered the search for unknown moves, clients missed its keys.
#
# Must hold: every read finds its key.

scenario: wiped owner serves before its search
version: 1
source: random scenarios
shows: a wiped source answers before it knows of its open slot
holds: reads wait until the moved keys are back
seed: 1..20
run: 8s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 2s}

network:
  default: latency 20ms

timeline:
  - 0s: expect n1 answers SET f 1 -> OK
  - 100ms: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 500ms: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 1s: expect n2 answers ASKING, SET b 1 -> OK
  - 2s: kill n1 losing disk restart after 0s
  - 2090ms: expect n1 answers GET b -> 1
