# The source of an open slot loses its disk, and is killed again just after it has heard that it had data.
#
# Source: a trial on real nodes.
#
# Shows: the source did not search for the moved keys, and clients missed them.
#
# Must hold: the moved keys come back.

scenario: wiped source restarts before its search
version: 1
source: a trial on real nodes
shows: the source did not search for the moved keys, and clients missed them
holds: the moved keys come back
seed: 1..20
run: 14s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 5s, appendfsync: always}

network:
  default: latency 20ms

timeline:
  - 0s: expect n1 answers SET f 1 -> OK
  - 10ms: admin n2 CLUSTER SETSLOT 3300 IMPORTING n1
  - 20ms: admin n1 CLUSTER SETSLOT 3300 MIGRATING n2
  - 30ms: expect n2 answers ASKING, SET b 1 -> OK
  - 3s: kill n1 losing disk restart after 0s
  - 3050ms: kill n1 restart after 0s
  - 12s: expect n1 answers GET b -> 1
