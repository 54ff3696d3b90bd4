# A source gives an empty slot away, but nobody hears of it. Its replica takes over, calls the move
# off, serves the slot, and restarts.
#
# Source: a variation of late-gift-of-a-replaced-primary.
#
# Shows: the old claim turns up while the successor has no lease. It took the slot, and the
# successor dropped all that it had written there.
#
# Must hold: the successor has claimed the slot anew, and keeps its keys.

scenario: late gift while the successor restarts
version: 1
source: a variation of late-gift-of-a-replaced-primary
shows: an old gift turns up after the move was called off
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
  - 800ms: admin n3 CLUSTER SETSLOT 0 IMPORTING n1
  - 900ms: admin n1 CLUSTER SETSLOT 0 MIGRATING n3
  - 1s:    hold n1 -> n3 for 4s
  - 1s:    cut n1 -> n2 n4 n5 n6 for 4s
  - 1.1s:  admin n3 CLUSTER SETSLOT 0 NODE n3
  - 1.3s:  admin n3 CLUSTER SETSLOT 0 STABLE
  - 2.4s:  admin n2 CLUSTER SETSLOT 0 STABLE
  - 4.6s:  kill n2 restart after 500ms

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
