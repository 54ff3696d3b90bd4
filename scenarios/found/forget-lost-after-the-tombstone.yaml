# A forgotten voter still counts when its tombstone has expired.
#
# Source: orrery hunt.
#
# Shows: FORGET was accepted while the lost voter still seemed alive. When the tombstone had expired,
# FORGET-LOST refused the id as unknown, and no command could end the wait.
#
# Must hold: FORGET-LOST takes the id, and the survivor serves.

scenario: forget lost after the tombstone
version: 1
source: orrery hunt
shows: a lost majority that cannot be named
holds: FORGET-LOST ends the wait
seed: 1..5
run: 15s

workload:
  - kv: clients 1 rate 20/s keys uniform 20 until 1s

cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 500ms, voters: all, forget: 2s}

timeline:
  - 1s:     kill n1 losing id restart after 800ms
  - 1.95s:  forget old ids on n1
  - 9s:     forget old ids on any accepting loss

eventually:
  - within 4s of 9s: all slots served
