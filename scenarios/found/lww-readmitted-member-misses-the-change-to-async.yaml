# A forgotten member of lww is met again while the primary, which has changed to async since, is down.
#
# Source: a trial of commands while a node is down.
#
# Shows: the member was elected with its old data, and the primary copied them.
#
# Must hold: the member neither stands nor takes writes until it has heard the primary.

scenario: lww readmitted member misses the change to async
version: 1
source: a trial of commands while a node is down
shows: a readmitted member does not know the era
holds: no acknowledged write is lost
seed: 1
run: 26s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 1  rate 100/s  keys unique  only shard a  mix set 1  until 8s
timeline:
  - 4s: admin n2 CLUSTER FORGET n4
  - 6s: admin n1 CONFIG SET active-replica no
  - 9s: stop n1
  - 10s: meet n4 via n3
  - 17s: start n1 with active-replica=no
always:
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
  - all slots served
