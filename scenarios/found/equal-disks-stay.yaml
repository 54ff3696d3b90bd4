# All disks are equally slow, and the time of a sync varies widely. Clients write now and then.
# A few slow syncs of a primary beside a few fast ones of its replica say nothing about the disks.
#
# Must hold: no primary hands over.

scenario: equal disks with few writes
version: 1
shows: primaries hand over to and fro, and each time their clients wait
holds: a disk is judged only by many writes, or by a long wait
seed: 1..30
run: 120s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 5s, appendfsync: always, slow-return: 1s}

disk: sync exp 10ms

workload:
  - kv: clients 1  rate 0.5/s  keys unique  mix set 1  timeout 1s  until 115s

finally:
  - ownership changes <= 0
