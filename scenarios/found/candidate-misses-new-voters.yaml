# All members vote. A replica is cut off while two nodes join. It returns to the smaller side of a
# partition, and is told to take over before it has heard of them.
#
# Source: a random search.
#
# Shows: a candidate won with three of five votes while the primary had its lease from four of
# seven.
#
# Must hold: a vote counts only if its voter knows the same voters.

scenario: candidate misses new voters
version: 1
source: a random search
shows: a candidate won with three of five votes while the primary had its lease from four of seven
holds: a vote counts only if its voter knows the same voters
seed: 1..20
run: 7s

cluster:
  nodes: n1..n5 n8 n9
  shards: {a: n1 n2, b: n3, c: n4 n5}
  spares: n8 n9
  settings: {node-timeout: 300ms, process-grace: 100ms, voters: all}

timeline:
  - 100ms: isolate n2 for 4.1s
  - 200ms: join n8
  - 200ms: join n9
  - 3s: partition n1 n5 n8 n9 | n2 n3 n4 for 2s
  - 4.1s: drop any -> n2 update 100% for 900ms
  - 4.3s: failover n2 force

always:
  - at most one node serves writes of a slot
  - at most one winner per epoch

eventually:
  - at 7s: all slots served
