# A primary gets CLUSTER FORGET while its predecessor, the only other member, is down.
#
# Source: a trial of commands while a node is down.
#
# Shows: the command took that member for no replica, and the shard was left with old data.
#
# Must hold: the command is refused.

scenario: forget while the former primary is down
version: 1
source: a trial of commands while a node is down
shows: a former primary is a replica
holds: the shard is served
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 2s, coordination: epoch-vote}
workload:
  - w: clients 2  rate 60/s  keys unique  only shard a  asks any member  mix set 1  until 5s
timeline:
  - 2s: stop n1 gracefully
  - 6s: admin n2 CLUSTER FORGET n4
  - 9s: start n1
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - all slots served
  - refused commands with TRYAGAIN = 1
