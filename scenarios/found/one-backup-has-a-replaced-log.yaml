# A whole cluster is restored. The backup of one replica is from before the cluster founded a new
# log. Its restarts make the old log longer than the new one.
#
# Source: a trial of the steps for recovery.
#
# Shows: no node can tell which log is the newer one.
#
# Must hold: the nodes name the way out, and serve after it.

scenario: one backup has a replaced log
version: 1
source: a trial of the steps for recovery
shows: no node can tell which log is the newer one
holds: the nodes name the way out, and serve after it
seed: 1..3
run: 18s
cluster:
  nodes: n1..n6
  shards: {a: n1 n4, b: n2 n5, c: n3 n6}
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 200ms: kill n6 restart after 0s
  - 400ms: kill n6 restart after 0s
  - 600ms: kill n6 restart after 0s
  - 1s: kill n6 taking a backup restart after 0s
  - 3s: kill n1..n6 losing raft restart after 0s
  - 9s: kill n1..n5 taking a backup restart after 0s
  - 11s: kill n1..n6 restoring the backup restart after 0s
  - 13s: expect n1 answers CLUSTER INFO -> *remove raft.*
  - 13.5s: kill n6 losing raft restart after 0s
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
