# Five of six nodes are restored, and the sixth is gone for good. The restored voters elect no leader
# without its answer.
#
# Source: a trial on real nodes.
#
# Shows: FORGET needs a leader, and FORGET-LOST refuses because most voters answer.
#
# Must hold: a restored node without a leader accepts FORGET-LOST.

scenario: restored voters wait for a lost member
version: 1
source: a trial on real nodes
shows: FORGET needs a leader, and FORGET-LOST refuses because most voters answer
holds: a restored node without a leader accepts FORGET-LOST
seed: 1
run: 12s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
variants:
  all: timeline.3s=kill n1..n5 restoring the backup restart after 0s
  most: timeline.3s=kill n1..n3 restoring the backup restart after 0s
workload:
  - old: clients 1 rate 1/s keys uniform 30 preload 30 mix get 1
timeline:
  - 1s: kill n1..n5 taking a backup restart after 0s
  - 2s: kill n6
  - 3s: kill n1..n5 restoring the backup restart after 0s
  - 5s: admin n1 CLUSTER FORGET-LOST n6 ACCEPT-LOSS
always:
  - at most one node serves writes of a slot
finally:
  - no command is refused
  - all slots served
  - keys lost of old = 0
