# A member of lww is forgotten and met again before it hears of either. Its primary has changed to async, and is down.
#
# Source: a trial of members that return.
#
# Shows: the member was elected with its old data.
#
# Must hold: the member infers its FORGET from its new incarnation, and does not stand.

scenario: lww member is readmitted unawares
version: 1
source: a trial of members that return
shows: a member need not hear of its FORGET
holds: no acknowledged write is lost
seed: 1
run: 35s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, coordination: epoch-vote}
workload:
  - w: clients 1  rate 10/s  keys unique  only shard a  mix set 1  until 9s
timeline:
  - 2s: isolate n4
  - 2300ms: admin n2 CLUSTER FORGET n4
  - 8s: admin n1 CONFIG SET active-replica no
  - 9s: stop n1
  - 10s: heal all
  - 10s: meet n4 via n3
  - 25s: start n1 with active-replica=no
always:
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
  - all slots served
