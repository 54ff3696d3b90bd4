# An lww member restarts behind a cut without its list of the other nodes. Clients delete keys there,
# and an operator forgets it.
#
# Source: a directed search.
#
# Shows: it takes itself for the whole shard and keeps no delete, so its ledger cannot list them.
#
# Must hold: every lost write is in the ledger.

scenario: lww member without config deletes alone
version: 1
source: a directed search
shows: it takes itself for the whole shard and keeps no delete, so its ledger cannot list them
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1 n2
  shards: {a: n1 n2}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, coordination: raft}
workload:
  - fading: clients 1 rate 4/s keys unique preload 20 mix del 1 get 1 until 10s
timeline:
  - 0s: isolate n2 for 4s
  - 0s: kill n2 losing config restart after 0s
  - 0s: forget n2 on n1
  - 2s: hold n1 -> any
settle:
  at: 9s
always:
  - at most one node serves writes of a slot
finally:
  - every lost write is in the ledger
