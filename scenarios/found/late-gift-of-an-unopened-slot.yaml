# An operator takes an empty slot with SETSLOT NODE alone, just as its owner is cut off. The replica
# takes over, serves the slot, and restarts.
#
# Source: a variation of late-gift-of-a-replaced-primary.
#
# Shows: the owner gave the slot away without its replica knowing. That claim later took the slot
# from the successor, with its keys.
#
# Must hold: the owner gives the slot only when its replicas know that it is open.

scenario: late gift of an unopened slot
version: 1
source: a variation of late-gift-of-a-replaced-primary
shows: a slot is given away that was never open
holds: the slot keeps its keys
seed: 1
run: 9s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, appendfsync: always}

network:
  default: latency normal 5ms 2ms

workload:
  - hot: clients 2 rate 30/s keys uniform 30 only slots 0..0 mix set 3 get 3 del 1 timeout 500ms from 2.5s

timeline:
  - 500ms: migrate slots 1..1 from n1 to n3
  - 1s:    hold n1 -> n3 for 4s
  - 1s:    cut n1 -> n2 n4 n5 n6 for 4s
  - 1.1s:  admin n3 CLUSTER SETSLOT 0 NODE n3
  - 1.3s:  admin n3 CLUSTER SETSLOT 0 STABLE
  - 4.6s:  kill n2 restart after 500ms

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
