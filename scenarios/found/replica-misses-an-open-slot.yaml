# A source opens a slot while its replica is cut off, restarts, and dies.
#
# Source: the hunt, shrunk.
#
# Shows: after the restart it took the slot for open, and sent clients to the target. The replica then
# served the slot without their writes.
#
# Must hold: the source sends no writer there before its replicas know.

scenario: replica misses an open slot
version: 1
source: the hunt, shrunk
shows: acknowledged writes are lost in silence
holds: the model explains all data
seed: 1..20
run: 9s

cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - kv: clients 2  rate 40/s  keys uniform 40  only slots 2..2  mix set 1 get 1  timeout 300ms  from 2s

timeline:
  - 1s:     admin n3 CLUSTER SETSLOT 2 IMPORTING n1
  - 1100ms: isolate n2  for 3s
  - 1110ms: admin n1 CLUSTER SETSLOT 2 MIGRATING n3
  - 1200ms: power off n1  restart after 0s
  - 4s:     power off n1

always:
  - the data model explains every answer and the final data
