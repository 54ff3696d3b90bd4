# A primary opens a slot while it is cut off. It is replaced, and later takes over again.
#
# Source: a trial on real nodes.
#
# Shows: its successor had no table of open slots, and sent none. So the old table came into force
# again.
#
# Must hold: the slot stays closed.

scenario: slot opened behind a cut
version: 1
source: a trial on real nodes
shows: a replaced primary has opened a slot alone
holds: the slot is closed after its return
seed: 1
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s}

timeline:
  - 1s:   isolate n1 for 3s
  - 1.1s: admin n1 CLUSTER SETSLOT 0 MIGRATING n3
  - 6s:   failover n1
  - 7.5s: expect n1 answers SET k596 v -> OK
