# The source of an open slot restarts while the target is cut off, and serves its keys without it.
#
# Source: random faults on an open slot.
#
# Shows: when the target was back, the source sent clients there for the keys that it had deleted
# since. Then it told the target to throw its copies of these keys away, with the new writes.
#
# Must hold: such clients wait until the target has done that.

scenario: target returns to a restarted source
version: 1
source: random faults on an open slot
shows: an acknowledged write is lost without a fault
holds: the model explains all data
seed: 1..20
run: 10s

cluster:
  nodes: n1..n3
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - kv: clients 2  rate 100/s  keys uniform 10  preload 10  only slots 2..2  mix set 1 get 1 del 1  timeout 300ms

timeline:
  - 1s:     admin n2 CLUSTER SETSLOT 2 IMPORTING n1
  - 1010ms: admin n1 CLUSTER SETSLOT 2 MIGRATING n2
  - 1020ms: isolate n2  for 5s
  - 1020ms: restart n1

always:
  - the data model explains every answer and the final data
