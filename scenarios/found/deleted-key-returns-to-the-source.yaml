# The source of a move deletes keys while its replica is cut off, and then dies.
#
# Source: written after a failure of the hunt.
#
# Shows: clients wrote these keys again at the target. The replica took over with the old keys, so the
# target dropped the new ones in silence.
#
# Must hold: writers go to the target only when the replicas have the delete.

scenario: deleted key returns to the source
version: 1
source: a failure of the hunt
shows: a key is deleted at the source, and written at the target
holds: a failover of the source does not lose that write
seed: 1..3
run: 6s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4 n5}
  settings: {node-timeout: 500ms, voters: all}

workload:
  - kv: clients 2 rate 60/s keys uniform 10 preload 10 only slots 2..2 mix set 2 get 1 del 1 timeout 300ms until 5s

timeline:
  - 1s: admin n3 CLUSTER SETSLOT 2 IMPORTING n1
  - 1.01s: admin n1 CLUSTER SETSLOT 2 MIGRATING n3
  - 1.02s: cut n1 <-> n2
  - 2s: kill n1

always:
  - the data model explains every answer and the final data
