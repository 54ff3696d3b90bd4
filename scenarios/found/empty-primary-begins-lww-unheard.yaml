# A primary loses its disk, starts with lww beside a dead replica, and is cut off.
#
# Source: a directed trial.
#
# Shows: it begins lww before the other shards know.
#
# Must hold: at most one node serves writes of a slot.

scenario: empty primary begins lww unheard
version: 1
source: a directed trial
shows: it begins lww before the other shards know
holds: at most one node serves writes of a slot
seed: 1..20
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: epoch-vote}
timeline:
  - 1s: kill n4
  - 2s: kill n1 losing disk
  - 2100ms: start n1 with replication=lww
  - when replication of shard a is lww: isolate n1 once
  - 8s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 10000ms: expect n1 answers SET b 1
  - 10000ms: expect n2 answers SET b 2 -> TRYAGAIN
always:
  - at most one node serves writes of a slot
