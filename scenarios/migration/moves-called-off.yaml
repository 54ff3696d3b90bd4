# Tools begin moves of one busy slot and stop, and operators close the slot at any node, while nodes
# fail.
#
# Source: a trial of the manual on real nodes.
#
# Shows: a source that closes the slot at once serves it without the keys that have left, and a later
# move brings deleted keys back. Clients also follow an ASK after their key has returned.
#
# Must hold: the source closes the slot only when the target has returned its keys.

scenario: moves called off
version: 1
source: a trial of the manual on real nodes
shows: SETSLOT STABLE in the middle of moves
holds: no key is lost or revived
seed: 1..10
run: 60s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: always

network:
  default: latency normal 5ms 2ms

workload:
  - hot: clients 6 attached to n1..n6 rate 150/s keys uniform 30 preload 30 only slots 2..2 mix set 3 get 3 del 1 timeout 1s until 40s
  - mixed: clients 4 attached to n1..n6 rate 60/s keys uniform 10 only slots 2..2 mix hashes 2 strings 2 expiries 1 timeout 1s until 40s

timeline:
  - 45s: admin primaries CLUSTER SETSLOT 2 STABLE

chaos:
  during: 1s..36s
  every: exp 250ms
  pick:
    - 8 x migrate slots 2..2 from n1 to n3  for 60ms..140ms
    - 3 x migrate slots 2..2 from n3 to n1  for 60ms..140ms
    - 2 x migrate slots 2..2 from n1 to n5  for 60ms..140ms
    - 8 x admin random 1 of primaries CLUSTER SETSLOT 2 STABLE
    - 6 x admin primary of shard a CLUSTER SETSLOT 2 STABLE
    - 1 x kill random 1  restart after exp 700ms
    - 1 x power off random 1  restart after exp 700ms
    - 1 x isolate random 1  for exp 1s
    - 1 x hold random 1 -> any  for exp 500ms
    - 1 x failover random 1 of n1..n6

settle:
  at: 38s

always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data

finally:
  - moves of slots are done
  - no key is outside its shard
  - every lost write is in the ledger
