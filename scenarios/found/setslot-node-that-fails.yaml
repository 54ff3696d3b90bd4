# SETSLOT NODE is sent to the owner of an empty slot while its replica is paused.
#
# Source: a trial on real nodes.
#
# Shows: the owner opens the slot for the replica, and the command fails.
#
# Must hold: the owner closes the slot again.

scenario: setslot node that fails
version: 1
source: a trial on real nodes
shows: SETSLOT NODE alone times out
holds: the slot does not stay open
seed: 1
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s}

workload:
  - kv: clients 1 rate 20/s keys unique only slots 0..0 mix set 1 from 6s until 7s

timeline:
  - 1s:   pause n2 for 3s
  - 1.1s: admin n1 CLUSTER SETSLOT 0 NODE n3

finally:
  - availability >= 100%
