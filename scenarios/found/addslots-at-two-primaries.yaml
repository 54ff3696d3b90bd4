# Two primaries that cannot reach each other add the same slot.
#
# Source: a trial on real nodes.
#
# Shows: both served the slot until the lease of one had ended, and its writes were lost.
#
# Must hold: one node serves the slot at a time, and no write is lost.

scenario: addslots at two primaries
version: 1
source: a trial on real nodes
shows: one slot is added twice behind a cut
holds: it has one owner at a time
seed: 1..200
run: 8s

cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 1s, appendfsync: always}

workload:
  - log: clients 6  asks any member  rate 100/s  keys unique  only slots 101..101  mix set 1  timeout 200ms  from 1.9s  until 3.5s

timeline:
  - 1s:    admin n1 CLUSTER DELSLOTS 101
  - 2s:    partition n1 n3 n4 n6 | n2 n5  for 300ms
  - 2.05s: admin n1 CLUSTER ADDSLOTS 101
  - 2.1s:  bump-epoch n2
  - 2.2s:  admin n2 CLUSTER ADDSLOTS 101
  - 2.3s:  partition n1 n4 | n2 n3 n5 n6  for 500ms

always:
  - at most one node serves writes of a slot

finally:
  - no acknowledged write is lost
  - all slots served
  - every slot has exactly one owner
