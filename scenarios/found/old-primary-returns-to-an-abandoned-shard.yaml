# A primary is replaced behind a cut. Its successor drains the shard and goes to another one before
# the cut ends.
#
# Source: a directed trial.
#
# Shows: the old primary had nobody to follow, so it never listed its lost writes.
#
# Must hold: it lists them when its shard has neither slots nor a primary.

scenario: old primary returns to an abandoned shard
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: no, node-timeout: 2s}
  use: {coordination: raft}
workload:
  - near: clients 1  attached to n1  rate 20/s  keys unique  only shard a  mix set 1  until 4s
timeline:
  - 2s: isolate n1 with its clients
  - 6s: drain n4 strategy immediate via n3
  - 8s: admin n4 CLUSTER REPLICATE n2
  - 10s: heal all
always:
  - the data model explains every answer and the final data
finally:
  - every lost write is in the ledger
  - all slots served
