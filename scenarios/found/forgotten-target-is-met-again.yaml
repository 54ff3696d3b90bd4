# The target of a move key by key stalls during a MIGRATE. An operator forgets it, leaves the slot
# open, and meets it again.
#
# Source: orrery hunt --reassign.
#
# Shows: the source tells the target to discard all keys that had moved.
#
# Must hold: no key is lost.

scenario: forgotten target is met again
version: 1
source: orrery hunt --reassign
shows: a target that is met again discards the keys of a slot that is still open
holds: no key is lost
seed: 1..10
run: 10s
cluster:
  nodes: n1..n3
  shards: 3 x 1 primary
  settings: {node-timeout: 500ms}
workload:
  - old: clients 1 rate 1/s keys uniform 30 preload 30 only slots 5461..5461 mix get 1 until 1s
timeline:
  - 1s: migrate slots 5461..5461 from n2 to n3
  - when move reaches committing +1ms: isolate n3 for 1s once
  - 2s: forget n3 on n2
  - 2.1s: restart n3
  - 7s: meet n3 via n2
always:
  - the data model explains every answer and the final data
finally:
  - keys lost of old = 0
