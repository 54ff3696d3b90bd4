# A member of lww is flushed and forgotten while the other member is down.
#
# Source: a trial of commands while a node is down.
#
# Shows: a member without keys seemed to have nothing to pass on, and the flushed keys returned.
#
# Must hold: the command is refused.

scenario: lww forget after a flush
version: 1
source: a trial of commands while a node is down
shows: deletes are data, too
holds: the keys stay deleted
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {active-replica: yes, node-timeout: 2s, coordination: epoch-vote}
workload:
  - old: clients 1  rate 100/s  keys unique  only shard a  mix set 1  until 1s
timeline:
  - 2s: stop n4
  - 4s: admin n1 FLUSHALL
  - 5s: admin n2 CLUSTER FORGET n1
  - 8s: start n4
  - 15s: expect n4 answers DBSIZE -> 0
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - all slots served
