# A replica is forgotten, then its primary. The shard changes to async and back, and its new primary
# stops. Both forgotten members are met again, and the replica learns the new roles late.
#
# Source: a directed trial.
#
# Shows: it took its former primary as proof that the shard had not changed, and accepted writes
# that were later dropped.
#
# Must hold: only a primary that is sure of its own era counts.

scenario: readmitted member asks a former primary
version: 1
source: a directed trial
shows: a readmitted member takes writes too early
holds: every lost write is in the ledger
run: 25s
cluster:
  nodes: n1..n5
  shards: {a: n1 n4 n5, b: n2, c: n3}
  settings: {active-replica: yes, node-timeout: 2s}
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - dels: clients 1  rate 20/s  keys uniform 100  preload 100  only shard a  asks any member  mix del 3 get 1  until 7s
  - log: clients 3  asks any member  rate 50/s  keys unique  only shard a  mix set 1  timeout 200ms  until 16s
timeline:
  - 1s:    kill n5
  - 1.5s:  admin n2 CLUSTER FORGET n5
  - 2s:    stop n1 gracefully
  - 3s:    admin n4 CLUSTER FORGET n1
  - 4s:    admin n4 CONFIG SET active-replica no
  - 7s:    admin n4 CONFIG SET active-replica yes
  - 8s:    stop n4
  - 8.5s:  start n1 n5
  - 9s:    meet n1 via n2
  - 8.5s:  drop any -> n5 update 100%  for 4s
  - 10s:   meet n5 via n1
  - 15s:   start n4
always:
  - no deleted key returns
finally:
  - every lost write is in the ledger
  - all slots served
