# The only voter is backed up. Slots move, the cluster founds a new log, and the node is
# restored. Its restarts before the backup make the old log longer than the new one.
#
# Source: a trial of the steps for recovery.
#
# Shows: the node elects itself in the old log, and serves the slots that have moved.
#
# Must hold: the node waits, names the way out, and serves after it.

scenario: restored sole voter has a replaced log
version: 1
source: a trial of the steps for recovery
shows: the node elects itself in the old log, and serves the slots that have moved
holds: the node waits, names the way out, and serves after it
seed: 1..3
run: 18s
cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2}
  spares: n3
  settings: {node-timeout: 500ms, appendfsync: always, coordination: raft}
workload:
  - w: clients 2 rate 9/s keys unique mix set 1
timeline:
  - 200ms: kill n1 restart after 0s
  - 400ms: kill n1 restart after 0s
  - 600ms: kill n1 restart after 0s
  - 800ms: kill n1 restart after 0s
  - 1000ms: kill n1 restart after 0s
  - 1200ms: kill n1 restart after 0s
  - 1400ms: kill n1 restart after 0s
  - 1600ms: kill n1 restart after 0s
  - 1800ms: kill n1 restart after 0s
  - 2000ms: kill n1 restart after 0s
  - 2200ms: kill n1 restart after 0s
  - 2400ms: kill n1 restart after 0s
  - 3s: kill n1 taking a backup restart after 0s
  - 4s: join n3 as replica of b
  - 6s: rebalance slots 0..4000 to n2 strategy immediate
  - 8s: kill n1..n3 losing raft restart after 0s
  - 10s: kill n1 restoring the backup restart after 0s
  - 12s: expect n1 answers CLUSTER INFO -> *remove raft.*
  - 12.5s: kill n1 losing raft restart after 0s
always:
  - at most one node serves writes of a slot
finally:
  - all slots served
