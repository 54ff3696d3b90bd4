# A primary is forgotten, and then its replica before it is elected. A newcomer is still copying.
#
# Source: a trial of commands while a node is down.
#
# Shows: only the newcomer was left, and could not serve.
#
# Must hold: the second FORGET is refused.

scenario: forget of the last complete replica
version: 1
source: a trial of commands while a node is down
shows: a replica without a primary may have the last copy
holds: the shard is served
seed: 1
run: 20s
cluster:
  nodes: n1..n6
  spares: n8
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 2s, coordination: epoch-vote}
workload:
  - old: clients 2  rate 1000/s  keys unique  value 1000B  only shard a  mix set 1  until 1s
timeline:
  - 1500ms: bandwidth any -> n8 1Mbit for 10s
  - 2s: join n8 as replica of a
  - 3s: admin n2 CLUSTER FORGET n1
  - 5500ms: admin n2 CLUSTER FORGET n4
always:
  - at most one node serves writes of a slot
  - no deleted key returns
finally:
  - all slots served
