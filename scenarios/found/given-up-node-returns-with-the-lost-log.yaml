# All running nodes lose their Raft logs while one replica is down. An operator gives it up, and
# meets it again when it returns. Then its primary dies.
#
# Source: a trial on real nodes.
#
# Shows: the replica stays on the old log, and can never take over.
#
# Must hold: it leaves that log, and takes over.

scenario: given up node returns with the lost log
version: 1
source: a trial on real nodes
shows: the replica stays on the old log, and can never take over
holds: it leaves that log, and takes over
seed: 1
run: 16s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 500ms, coordination: raft}
timeline:
  - 2s: kill n4
  - 2s: kill n1..n3 losing raft restart after 0s
  - 4s: admin n2 CLUSTER FORGET-LOST n4 ACCEPT-LOSS
  - 6s: start n4
  - 7s: meet n4 via n1
  - 11s: kill n1 as crash
always:
  - at most one node serves writes of a slot
eventually:
  - within 4s of crash: all slots served
