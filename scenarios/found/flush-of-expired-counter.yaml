# A flush deletes an expired counter while increments to it are under way.
#
# Source: orrery hunt.
#
# Shows: the model took the flush for no write, since the member hid the counter as expired. It then
# could not explain the increments that survived the delete.
#
# Must hold: the model follows rules 3 and 5 of docs/lww.md.

scenario: flush of expired counter
version: 1
source: orrery hunt
shows: the model reports a wrong count after a flush
holds: concurrent increments survive the flush
seed: 2797241
run: 30s
cluster:
  nodes: n1..n5
  shards: {a: n1, b: n2, c: n3, d: n4 n5}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    replica-validity: 1s
    voters: all
    coordination: raft
workload:
  - mixed: clients 4 rate 30/s keys uniform 6 mix strings 3 hashes 2 counters 2 expiries 3 renames 1 transactions 1 large 1
timeline:
  - 1.2s: admin n4 n5 CONFIG SET active-replica yes
  - 1.4s: kill n4 restart after 600ms
  - 21s:  cut n5 -> n4 for 3.12s
  - 24s:  stop n5
  - 24s:  admin n4 FLUSHALL ASYNC
always:
  - the data model explains every answer and the final data
