# A replica with a full disk sends its primary a MEET, just before that one is cut off and
# forgotten.
#
# Source: a sweep of seeds.
#
# Shows: the MEET said nothing of the disk, so the primary counted the replica as a copy.
#
# Must hold: every lost write is in the ledger.

scenario: meet hides a full disk
version: 1
source: a sweep of seeds
shows: the MEET said nothing of the disk, so the primary counted the replica as a copy
holds: every lost write is in the ledger
seed: 1
run: 35s
cluster:
  nodes: n1..n4
  shards: {a: n4 n1, b: n2, c: n3}
  settings: {replication: async, node-timeout: 2s}
workload:
  - log: clients 2  attached to n4  asks nearest member  rate 20/s  keys unique  only shard a  mix set 1  until 5s
timeline:
  - 1s:  disk full n1 for 15.5s
  - 5.99s: meet n4 via n1
  - 5.99s: cut n4 -> n1 for 6s
  - 6s:  isolate n4 as away
  - 10s: admin n2 CLUSTER FORGET n4
  - 12s: heal away
  - 16s: kill n1 restart after 1s
  - 20s: admin n1 CLUSTER FAILOVER FORCE
finally:
  - every lost write is in the ledger
