# n3 dies, and n1 and n2 cannot reach each other. The links of n1 stall just as it is to share out the
# slots of n3, so n2 does that, too.
#
# Source: a directed search.
#
# Shows: both use the same version, and a slot has two owners at that version.
#
# Must hold: at most one owner per slot and version.

scenario: two caches share out a dead node
version: 1
source: a directed search
shows: both use the same version, and a slot has two owners at that version
holds: at most one owner per slot and version
seed: 394
run: 5s
cluster:
  nodes: n1..n5
  settings: {node-timeout: 1s, replication: cache}
network:
  default: latency exp 10ms
timeline:
  - 1s:    kill n3
  - 1.5s:  cut n1 <-> n2
  - 1.99s: hold n1 <-> any for 610ms
always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
