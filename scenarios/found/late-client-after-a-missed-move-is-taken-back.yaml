# A client follows an ASK from before its source was wiped. The source has taken the keys back, and a tool opens the slot again.
#
# Source: random scenarios.
#
# Shows: the target waits for late clients also after the rollback of a move that the source did not know.
#
# Must hold: the late write is not hidden at the target.

scenario: late client after a missed move is taken back
version: 1
source: random scenarios
shows: the target waits for late clients also after the rollback of a move that the source did not know
holds: the late write is not hidden at the target
seed: 11590
run: 10s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5, d: n6}
  slots: {a: 0..3299, b: 3300..4000, c: 4001..9999, d: 10000..16383}
  settings:
    coordination: epoch-vote
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
workload:
  - hot: clients 2 rate 40/s keys uniform 12 only slots 3300..3301 mix set 2 get 2 del 1 hset 2 hdel 1 incr 1
timeline:
  - 1s:     migrate slots 3300..3301 from n3 to n1 for 30ms
  - 2s:     failover n4
  - 2.45s:  isolate shard a for 950ms
  - 2.9s:   kill shard b losing disk restart after 0s
  - 2.903s: migrate slots 3300..3301 from n3 to n1
  - 2.91s:  isolate n3 for 1.49s
always:
  - the data model explains every answer and the final data
