# Two primaries add the same slot, and one of them restarts at once.
#
# Source: a review of the wait after ADDSLOTS.
#
# Shows: the wait was only in memory, so a restart ended it.
#
# Must hold: one node serves the slot at a time, and no write is lost.

scenario: addslots and a restart
version: 1
source: a review of the wait after ADDSLOTS
shows: a primary restarts just after it has added a slot
holds: it still waits for the other primaries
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
  - 2.08s: kill n1  restart after 0s
  - 2.3s:  partition n1 n4 | n2 n3 n5 n6  for 500ms

always:
  - at most one node serves writes of a slot

finally:
  - no acknowledged write is lost
  - all slots served
  - every slot has exactly one owner

naive:
  - plant added-unheld fails: at most one node serves writes of a slot
