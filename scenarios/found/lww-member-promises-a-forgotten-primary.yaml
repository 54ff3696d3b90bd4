# Two members of lww are cut off and forgotten, and the third changes to async. The two get the same
# setting when the cut ends, after their ban.
#
# Source: a directed trial.
#
# Shows: the replica told its old primary that it was quiet. So it took its writes for merged when
# it heard of the change.
#
# Must hold: it lists them unless a primary has asked for them.

scenario: lww member promises a forgotten primary
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n3 n4, b: n2}
  settings: {active-replica: yes, node-timeout: 1s, appendfsync: always, forget: 6s}
  use: {coordination: raft}
workload:
  - u1: clients 1 rate 10/s keys unique asks nearest member until 15s
timeline:
  - 0s:  partition n1 n4 | n2 n3 as away
  - 5s:  admin n2 CLUSTER FORGET n1
  - 5s:  admin n2 CLUSTER FORGET n4
  - 10s: admin n3 CONFIG SET active-replica no
  - 10s: restart n4
  - 15s: heal away
  - 15s: admin n4 n1 CONFIG SET active-replica no
finally:
  - every lost write is in the ledger
