# A node that lacks writes is reset, joins an empty shard, and becomes its primary.
#
# Source: a directed trial.
#
# Shows: it reports a loss of the size of its former shard.
#
# Must hold: it reports no loss.

scenario: stale replica is reset
version: 1
source: a directed trial
shows: it reports a loss of the size of its former shard
holds: it reports no loss
seed: 1
run: 19s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, coordination: raft, replica-validity: 4s}
workload:
  - ka: clients 1 rate 30/s keys uniform 10 only slots 0..19 mix set 1 until 11s
timeline:
  - 7s: kill n1 restart after 3.9s
  - 11s: admin n1 CLUSTER RESET HARD
  - 11.5s: meet n1 via n4
  - 12s: forget old ids on n4
  - 13s: admin n1 CLUSTER REPLICATE n3
  - 15s: failover n1
  - 18s: expect n1 is primary of shard b
  - 18s: expect n1 answers INFO -> *data_lost_bytes:0*
