# Two members of an lww shard are cut off together, and go on taking writes. An operator forgets
# both.
#
# Source: a directed trial.
#
# Shows: neither listed these writes, because the other one had them.
#
# Must hold: a forgotten member lists the writes that any other member may lack.

scenario: two lww members forgotten together
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {replication: lww, node-timeout: 2s}
workload:
  - log: clients 2  attached to n4  asks nearest member  rate 20/s  keys unique  only shard a  mix set 1  until 5s
timeline:
  - 1s:  partition n4 n5 | n1 n2 n3 as away
  - 6s: admin n2 CLUSTER FORGET n4
  - 6s: admin n2 CLUSTER FORGET n5
  - 12s: heal away
finally:
  - every lost write is in the ledger
