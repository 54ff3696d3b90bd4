# A member of lww is down for its whole ban. The voters restart, and its primary changes to async and stops.
#
# Source: a trial of members that return.
#
# Shows: the member was elected with its old data.
#
# Must hold: the voters see that the primary has left the era of the candidate.

scenario: lww member outlasts its ban and the era
version: 1
source: a trial of members that return
shows: a candidate of an earlier era
holds: no acknowledged write is lost
seed: 1
run: 30s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, forget: 2s, coordination: epoch-vote}
workload:
  - w: clients 1  rate 50/s  keys unique  only shard a  mix set 1  until 8s
timeline:
  - 2s: stop n4
  - 3s: admin n2 CLUSTER FORGET n4
  - 6s: admin n1 CONFIG SET active-replica no
  - 7s: restart n2
  - 7500ms: restart n3
  - 10s: stop n1
  - 11s: start n4
  - 18s: start n1 with active-replica=no
always:
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
  - all slots served
