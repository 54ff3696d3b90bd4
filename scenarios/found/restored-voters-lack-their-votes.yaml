# Most voters are restored from backups that are older than the last FORGET-LOST.
#
# Source: a trial of the steps for recovery.
#
# Shows: they join the present log without their votes, and no leader is elected.
#
# Must hold: they name the way out, and the cluster serves after it.

scenario: restored voters lack their votes
version: 1
source: a trial of the steps for recovery
shows: they join the present log without their votes, and no leader is elected
holds: they name the way out, and the cluster serves after it
seed: 1..3
run: 18s
cluster:
  nodes: n1..n7
  shards: {a: n1 n4 n7, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, max-voters: 7}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 1s: kill n1 n2 taking a backup restart after 0s
  - 3s: kill n4..n7
  - 5s: admin n1 CLUSTER FORGET-LOST n4 n5 n6 n7 ACCEPT-LOSS
  - 7s: kill n1 n2 restoring the backup restart after 0s
  - 10s: expect n1 answers CLUSTER INFO -> *FORGET-LOST*
  - 10.5s: admin n1 CLUSTER FORGET-LOST n4 n5 n6 n7 ACCEPT-LOSS
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
