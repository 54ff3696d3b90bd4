# The disk of a replica is full. Its primary takes writes, and is forgotten behind a cut. Then the
# replica restarts, and is forced to take over.
#
# Source: a directed trial.
#
# Shows: the forgotten primary listed nothing, because the replica had acknowledged its writes.
#
# Must hold: a replica whose disk has failed does not count as a copy.

scenario: primary forgotten beside a full disk
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 35s
cluster:
  nodes: n1..n4
  shards: {a: n4 n1, b: n2, c: n3}
  settings: {replication: async, node-timeout: 2s}
workload:
  - log: clients 2  attached to n4  asks nearest member  rate 20/s  keys unique  only shard a  mix set 1  until 5s
timeline:
  - 1s:  disk full n1 for 15.5s
  - 6s:  isolate n4 as away
  - 10s: admin n2 CLUSTER FORGET n4
  - 12s: heal away
  - 16s: kill n1 restart after 1s
  - 20s: admin n1 CLUSTER FAILOVER FORCE
finally:
  - every lost write is in the ledger
