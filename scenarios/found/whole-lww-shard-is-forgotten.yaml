# Both members of a shard are cut off and forgotten, and another shard gets their slots.
#
# Source: a directed trial.
#
# Shows: each member counted on the copy of the other, and listed nothing.
#
# Must hold: a member hears which of its mates are forgotten with it.

scenario: whole lww shard is forgotten
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s, replication: lww, coordination: raft}
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - log: clients 1  rate 50/s  keys unique  only shard a  mix set 1  until 500ms
timeline:
  - 2s: partition n1 n4 | n2 n3 as away
  - 5s: admin n2 CLUSTER FORGET n1
  - 5s: admin n2 CLUSTER FORGET n4
  - 7s: admin n2 CLUSTER DELSLOTSRANGE 0 5460
  - 7.5s: admin n2 CLUSTER ADDSLOTSRANGE 0 5460
  - 9s: heal away

finally:
  - every lost write is in the ledger
  - all slots served
