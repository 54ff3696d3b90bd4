# A member of lww gets CLUSTER FORGET while the disk of the other member is full.
#
# Source: a trial of commands while a node is down.
#
# Shows: the other member had the writes only in memory, and lost them at its restart.
#
# Must hold: the command is refused.

scenario: lww forget beside a full disk
version: 1
source: a trial of commands while a node is down
shows: a member without a log is no copy
holds: no acknowledged write is lost
seed: 1
run: 22s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 1  rate 100/s  keys unique  only shard a  mix set 1  until 5s
timeline:
  - 2s: disk full n4 for 10s
  - 6s: admin n2 CLUSTER FORGET n1
  - 10s: stop n4
  - 13s: start n4
always:
  - no deleted key returns
finally:
  - acknowledged writes lost = 0
  - all slots served
