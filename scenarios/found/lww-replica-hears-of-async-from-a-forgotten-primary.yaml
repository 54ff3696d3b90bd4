# Two members of lww are cut off and forgotten, and the third changes to async. The two get the same
# setting when the cut ends, after their ban.
#
# Source: a directed trial.
#
# Shows: the replica heard of the change from its old primary, took its own writes for merged, and
# listed nothing.
#
# Must hold: a quiet member lists them unless a primary has asked for them.

scenario: lww replica hears of async from a forgotten primary
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {active-replica: yes, node-timeout: 1s, appendfsync: always, forget: 2s}
  use: {coordination: epoch-vote}
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - u1: clients 1 attached to n5 rate 10/s keys unique only slots 0..7 asks nearest member mix set 1 until 5s
timeline:
  - 0s: partition n1 n5 | n2..n4 as away
  - 0s: admin n4 CONFIG SET active-replica no
  - 2s: admin n2 CLUSTER FORGET n1
  - 2s: admin n2 CLUSTER FORGET n5
  - 4s: admin n1 n5 CONFIG SET active-replica no
  - 4s: heal away
finally:
  - every lost write is in the ledger
