# A shard loses its data. One member joins an empty shard, and becomes its primary.
#
# Source: a directed trial.
#
# Shows: it reports the loss for its new shard.
#
# Must hold: it reports no loss.

scenario: loss of a former shard
version: 1
source: a directed trial
shows: it reports the loss for its new shard
holds: it reports no loss
seed: 1
run: 19s
cluster:
  nodes: n1..n5
  shards: {a: n1 n2, b: n3, c: n4, d: n5}
  settings: {node-timeout: 1s, coordination: raft}
timeline:
  - 2s: expect n1 answers SET b 1
  - 3s: kill n1 n2 losing data restart after 200ms
  - 5s: admin n1 CLUSTER LEDGER ACKNOWLEDGE
  - 6s: failover n2
  - 13s: admin n1 CLUSTER REPLICATE n3
  - 15s: failover n1
  - 18s: expect n1 is primary of shard b
  - 18s: expect n1 answers INFO -> *data_lost_bytes:0*
