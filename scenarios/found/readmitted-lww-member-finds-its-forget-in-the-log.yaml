# A member of lww is forgotten, all nodes restart, and it is admitted again. It then found its FORGET in the Raft log,
# and listed all its keys as lost.
#
# Source: a trial on real nodes.
#
# Shows: a member lists its writes once for each FORGET.
#
# Must hold: the ledger stays empty.

scenario: readmitted lww member finds its forget in the log
version: 1
source: a trial on real nodes
shows: a member lists its writes once for each FORGET
holds: the ledger stays empty
seed: 1
run: 12s
cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3, c: n4}
  settings: {node-timeout: 1s, appendfsync: always, replication: lww, coordination: raft}
workload:
  - w: clients 1 rate 100/s keys uniform 100 mix set 1 until 2s
timeline:
  - 4s: forget n2 on n3
  - 5s: kill n1 n2 n3 n4 restart after 100ms
  - 7s: meet n2 via n3
finally:
  - ledger lists exactly 0 writes
