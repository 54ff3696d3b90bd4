# A primary asks the Raft log for lww and fails. Its successor has a stale open slot, serves async writes, and
# then changes to lww.
#
# Source: a random search.
#
# Shows: The old primary returns, and hears of the change before it hears that it was replaced. It drops its
# data.
#
# Must hold: Its ledger lists the writes that the successor never got.

scenario: old primary hears of lww before its demotion
version: 1
source: a random search
shows: an old primary drops its data while it is still primary
holds: its ledger lists the lost writes
seed: 3..8
run: 9s

cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3 n4 n5}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, coordination: raft}

network:
  default: latency 20ms

workload:
  - log: clients 3 rate 60/s keys unique only slots 0..63 mix set 1 timeout 300ms until 7s

timeline:
  - 500ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n3
  - 1s: admin shard a CONFIG SET active-replica yes
  - 1500ms: cut n1 -> n2 for 1s
  - 1510ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1800ms: power off n1 restart after 3s
  - 3500ms: admin n2 CLUSTER SETSLOT 9000 STABLE

finally:
  - every lost write is in the ledger
