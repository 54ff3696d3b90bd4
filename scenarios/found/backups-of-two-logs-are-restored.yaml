# Two nodes are backed up. The cluster grows, moves slots and founds a new log, and the other
# nodes are backed up. All are then restored.
#
# Source: a trial of the steps for recovery.
#
# Shows: each group is a majority of the members that its own log names.
#
# Must hold: the groups never both serve a slot.

scenario: backups of two logs are restored
version: 1
source: a trial of the steps for recovery
shows: each group is a majority of the members that its own log names
holds: the groups never both serve a slot
seed: 1..3
run: 28s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3}
  spares: n4 n5
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft, max-voters: 1}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 200ms: kill n1 restart after 0s
  - 400ms: kill n1 restart after 0s
  - 600ms: kill n1 restart after 0s
  - 800ms: kill n1 restart after 0s
  - 5s: kill n1 n2 taking a backup restart after 0s
  - 6000ms: join n4 as replica of b
  - 6100ms: join n5 as replica of b
  - 7s: rebalance slots 0..8191 to n3 strategy immediate
  - 9s: kill n1..n5 losing raft restart after 0s
  - 20s: kill n3..n5 taking a backup restart after 0s
  - 21s: kill n1..n5 restoring the backup restart after 0s
always:
  - at most one node serves writes of a slot
