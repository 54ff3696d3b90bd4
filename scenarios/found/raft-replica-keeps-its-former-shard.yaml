# A node is reset, met again and made a replica before it is in the Raft log.
#
# Source: orrery hunt.
#
# Shows: The node kept the record of its former shard, which the log never got. Its digest differed
# from all others for ever.
#
# Must hold: All views agree.

scenario: raft replica keeps its former shard
version: 1
source: orrery hunt
shows: a new node becomes a replica at once
holds: all views agree
seed: 1..20
run: 8s

cluster:
  nodes: n1..n4
  shards: {a: n1 n2, b: n3 n4}
  settings: {node-timeout: 500ms, coordination: raft}

network:
  default: latency lognormal 500us p99 3ms

timeline:
  - 1s: admin n4 CLUSTER RESET
  - 2s: meet n4 via n1 n2 n3
  - 2001ms: admin n4 CLUSTER REPLICATE n3

settle:
  at: 3s

eventually:
  - within 4s of settle: all views agree
