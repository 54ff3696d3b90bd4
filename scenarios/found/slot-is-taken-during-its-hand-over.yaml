# The source is cut off at the hand-over, and a third shard takes the slot.
#
# Source: a review of the code.
#
# Shows: the source took that for the end of its move, and deleted the keys unlisted.
#
# Must hold: its ledger lists the keys.

scenario: slot is taken during its hand over
version: 1
source: a review of the code
shows: the source took that for the end of its move, and deleted the keys unlisted
holds: its ledger lists the keys
seed: 1
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4, e: n5}
  settings: {coordination: raft, node-timeout: 1s, appendfsync: always}
workload:
  - old: clients 1 rate 10/s keys unique preload 50 only slots 3300..3300 mix set 1 until 1s
timeline:
  - 2s: admin n1 CLUSTER MIGRATION IMPORT 3300 3300
  - when move reaches handing-over: isolate n2 for 10s once
  - 6s: admin n3 CLUSTER SETSLOT 3300 NODE n3
finally:
  - every lost write is in the ledger
