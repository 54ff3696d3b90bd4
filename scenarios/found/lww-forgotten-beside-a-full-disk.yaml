# The disk of an lww member is full. Its mate takes writes, and is forgotten behind a cut. Then the
# first member restarts.
#
# Source: a directed trial.
#
# Shows: the forgotten member listed nothing, because the other one had its writes, though only in
# memory.
#
# Must hold: a member whose disk has failed does not count as a copy.

scenario: lww forgotten beside a full disk
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 25s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {replication: lww, node-timeout: 2s}
workload:
  - log: clients 2  attached to n4  asks nearest member  rate 20/s  keys unique  only shard a  mix set 1  until 5s
timeline:
  - 1s:  disk full n1
  - 6s:  isolate n4 as away
  - 10s: admin n2 CLUSTER FORGET n4
  - 12s: heal away
  - 16s: restart n1
finally:
  - every lost write is in the ledger
