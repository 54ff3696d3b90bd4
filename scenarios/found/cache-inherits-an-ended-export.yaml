# The replica of a cache is cut off while a slot leaves and comes back, and is then elected.
#
# Source: orrery hunt.
#
# Shows: It kept the slot open, so requests for absent keys were redirected in a circle.
#
# Must hold: The new primary closes the slot.

scenario: cache inherits an ended export
version: 1
source: orrery hunt
shows: a successor has an entry of a move that has ended
holds: it closes the slot
seed: 1..5
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4, c: n5}
  settings: {node-timeout: 500ms, replication: cache}

workload:
  - kv: clients 1  rate 50/s  keys uniform 20  preload 20  only slots 0..0  mix set 1 get 1 del 1  timeout 200ms

timeline:
  - 1s:    admin n3 CLUSTER SETSLOT 0 IMPORTING n1
  - 1s:    admin n1 CLUSTER SETSLOT 0 MIGRATING n3
  - 1.1s:  isolate n2  for 2.9s
  - 2s:    migrate slots 0..0 from n1 to n3
  - 3s:    migrate slots 0..0 from n3 to n1
  - 3.9s:  kill n1

eventually:
  - at 6s: n2 is primary of shard a
  - at 6s: all requests succeed for 2s
