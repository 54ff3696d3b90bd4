# A primary is cut off and forgotten. Its shard changes to lww and gets new members. The old primary
# restarts before the cut ends.
#
# Source: a directed trial.
#
# Shows: it no longer knew what its replicas had, and listed nothing.
#
# Must hold: it lists all writes that it can.

scenario: restarted primary returns to lww
version: 1
source: a directed trial
shows: lost writes in no ledger
holds: every lost write is in the ledger
seed: 1
run: 20s
cluster:
  nodes: n1..n5
  spares: n6
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {active-replica: no, node-timeout: 1s, appendfsync: always, forget: 2s}
  use: {coordination: epoch-vote}
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - u: clients 1 attached to n1 rate 20/s keys unique only slots 0..7 mix set 1 until 2s
timeline:
  - 1s: partition n1 | n2..n6 as away
  - 3s: admin n2 CLUSTER FORGET n1
  - 4s: admin n4 n5 CONFIG SET active-replica yes
  - 5s: join n6 as replica of a
  - 6s: admin n6 CONFIG SET active-replica yes
  - 7s: admin n2 CLUSTER FORGET n5
  - 7500ms: kill n5
  - 8s: admin n2 CLUSTER FORGET n4
  - 8500ms: kill n4
  - 12s: admin n1 CONFIG SET active-replica yes
  - 12500ms: restart n1 with active-replica=yes
  - 13s: heal away
finally:
  - every lost write is in the ledger
