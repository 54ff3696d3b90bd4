# Only the target of an open slot has data. It dies together with the source, which loses its disk and starts first.
#
# Source: a trial on real nodes.
#
# Shows: the source did not search for the moved keys, and clients missed them.
#
# Must hold: the moved keys come back.

scenario: target returns late to a wiped source
version: 1
source: a trial on real nodes
shows: the source did not search for the moved keys, and clients missed them
holds: the moved keys come back
seed: 1..20
run: 14s

cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {node-timeout: 1s, appendfsync: always}

timeline:
  - 1s: admin n2 CLUSTER SETSLOT 0 IMPORTING n1
  - 1010ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n2
  - 1020ms: expect n2 answers ASKING, SET {06S} 1 -> OK
  - 1030ms: kill n2 restart after 3s
  - 1030ms: kill n1 losing disk restart after 0s
  - 12s: expect n1 answers GET {06S} -> 1
