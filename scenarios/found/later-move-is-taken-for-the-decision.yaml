# A replica learns of a move of four slots, and misses that it fails. A second move takes one of them to
# the same target. Then the replica is elected.
#
# Source: orrery hunt --stale-disk.
#
# Shows: it takes that slot for proof of the first move, and gives the other three away without their
# keys.
#
# Must hold: no key is lost, and the slots are served.

scenario: later move is taken for the decision
version: 1
source: orrery hunt --stale-disk
shows: it takes that slot for proof of the first move, and gives the other three away without their keys
holds: no key is lost, and the slots are served
seed: 1
run: 11s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, voters: all}
workload:
  - old: clients 1 rate 10/s keys uniform 20 preload 20 only slots 0..3 mix get 1
timeline:
  - 3s:     disk full n1 for 300ms
  - 3s:     admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 3 NODE n3
  - 3.279s: partition n1 n3 | n2 for 2.721s
  - 3.279s: power off n1 restart after 0s
  - 5s:     admin n3 CLUSTER MIGRATION IMPORT 0 0
  - 6s:     kill n1
eventually:
  - within 4s of 6s: all requests of old succeed for 1s
always:
  - at most one node serves writes of a slot
  - the data model explains every answer and the final data
finally:
  - keys lost of old = 0
  - no key is outside its shard
