# A member of lww is forgotten behind a cut. It is met again while the primary, which has changed to async, is down.
#
# Source: a trial of members that return.
#
# Shows: a status from before the FORGET arrived late, and the member was elected with its old data.
#
# Must hold: the member waits for an answer to its own question.

scenario: lww readmitted member gets an old status
version: 1
source: a trial of members that return
shows: an old status does not tell the era
holds: no acknowledged write is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 1  rate 50/s  keys unique  only shard a  mix set 1  until 8s
timeline:
  - 2s: isolate n4
  - 4s: admin n2 CLUSTER FORGET n4
  - 6s: admin n1 CONFIG SET active-replica no
  - 9s: stop n1
  - 10s: heal all
  - 10s: meet n4 via n3
  - 18s: start n1 with active-replica=no
always:
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
  - all slots served
