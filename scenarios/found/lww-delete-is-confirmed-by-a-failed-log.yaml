# The only mate of an lww member has its deletes in memory alone. The member drops their tombstones and is forgotten,
# and the mate restarts. The ledger called itself complete.
#
# Source: a review of the code.
#
# Shows: a mate with a failed log does not vouch for dropped deletes.
#
# Must hold: the ledger says that it is incomplete.

scenario: lww delete is confirmed by a failed log
version: 1
source: a review of the code
shows: a mate with a failed log does not vouch for dropped deletes
holds: the ledger says that it is incomplete
seed: 1
run: 36s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s, appendfsync: always, replication: lww}
workload:
  - fading: clients 1 attached to n1 rate 5/s keys uniform 20 preload 20 only shard a mix del 1 until 6s
timeline:
  - 2s: disk full n4 for 26.5s
  - 15s: isolate n1 as away
  - 20s: admin n2 CLUSTER FORGET n1
  - 22s: heal away
  - 28s: kill n4 restart after 1s
finally:
  - every lost write is in the ledger unless incomplete
