# A primary and a replica are cut off and forgotten. Their successor changes to lww. The cut lasts
# until the ban is over.
#
# Source: a directed trial.
#
# Shows: the old primary dropped its data for that of the shard, and did not list its last writes.
#
# Must hold: it lists them before it drops them.

scenario: forgotten primary returns to lww
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 22s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {active-replica: no, node-timeout: 1s, forget: 3s}
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - log: clients 1  attached to n1  rate 20/s  keys unique  only shard a  asks nearest member  mix set 1  until 4s
timeline:
  - 1s: partition n1 n4 | n2 n3 n5 as away
  - 5s: admin n2 CLUSTER FORGET n1
  - 5s: admin n2 CLUSTER FORGET n4
  - 7s: admin n5 CONFIG SET active-replica yes
  - 10s: heal away
finally:
  - every lost write is in the ledger
