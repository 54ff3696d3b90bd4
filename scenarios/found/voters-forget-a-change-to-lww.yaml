# A shard changes to lww while the disks of the other voters are full. These then restart.
#
# Source: a directed trial.
#
# Shows: a voter confirms a change that it has not stored.
#
# Must hold: at most one node serves writes of a slot.

scenario: voters forget a change to lww
version: 1
source: a directed trial
shows: a voter confirms a change that it has not stored
holds: at most one node serves writes of a slot
seed: 1..20
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2, c: n3}
  settings: {node-timeout: 1s, coordination: epoch-vote}
timeline:
  - 1s: disk full n2 n3 for 4s
  - 2s: admin n1 CONFIG SET active-replica yes
  - when replication of shard a is lww: isolate n1 once
  - 4900ms: kill n2 n3 restart after 200ms
  - 8s: admin n2 CLUSTER SETSLOT 3300 NODE n2
  - 10000ms: expect n1 answers SET b 1
  - 10000ms: expect n2 answers SET b 2 -> TRYAGAIN
always:
  - at most one node serves writes of a slot
