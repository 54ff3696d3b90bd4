# The replica of a new shard has stored its first range, but misses the change of the owner. Its primary loses its
# disk. CLUSTER REPLICATE at the replica dropped the last copy without a word.
#
# Source: a review of the code.
#
# Shows: the hidden keys of an import count as a copy.
#
# Must hold: no acknowledged write is lost.

scenario: last copy of a first import gets a replicate
version: 1
source: a review of the code
shows: the hidden keys of an import count as a copy
holds: no acknowledged write is lost
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4 n5}
  slots: {a: 0..5000, b: 5001..10000, c: 10001..16383}
  settings: {node-timeout: 2s, coordination: raft, active-replica: no}
workload:
  - log: clients 3 rate 200/s keys unique only slots 0..9 mix set 1 from 1s until 2s
timeline:
  - 3s: admin n1 CLUSTER MIGRATESLOTS SLOTSRANGE 0 9 NODE n4
  - when move reaches handing-over: isolate n5 for 1500ms once
  - 3.3s: kill n4 losing disk
  - 3.5s: admin n5 CLUSTER REPLICATE n2
  - 9s: forget n4 on n2
  - 12s: adopt orphaned slots on n1
finally:
  - no acknowledged write is lost
  - every lost write is in the ledger
