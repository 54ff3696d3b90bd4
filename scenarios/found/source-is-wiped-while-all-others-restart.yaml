# The source of an open slot loses its disk in a power cut of the whole cluster. No member remembers that it had data.
#
# Source: a trial on real nodes.
#
# Shows: the source did not search for the moved keys, and clients missed them.
#
# Must hold: the moved keys come back.

scenario: source is wiped while all others restart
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
  - 3s: power off n2 n3 restart after 1s
  - 3s: power off n1 losing disk restart after 1s
  - 12s: expect n1 answers GET b -> 1
