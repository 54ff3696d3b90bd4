# A script opens slots only at the target, and sends MIGRATE. The source's primary dies meanwhile.
#
# Source: a reading of the manual.
#
# Shows: a source that has not opened the slot sends no client after the keys that have moved.
#
# Must hold: the data model explains every answer, and the move ends.

scenario: migrate without migrating
version: 1
source: a reading of the manual
shows: clients miss the keys that have left a slot that is not open
holds: the data model explains every answer
seed: 1..10
run: 8s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms, appendfsync: always}
workload:
  - kv: clients 4 rate 300/s keys uniform 60 preload 60 only slots 0..1 mix set 2 get 3 del 1 until 4s
timeline:
  - 1s: migrate slots 0..1 from n1 to n2 without migrating
  - when move message 1..60: kill n1 restart after 1s once
always:
  - the data model explains every answer and the final data
  - no deleted key returns
finally:
  - moves of slots are done
