# A deposed primary is sent to another shard before it has followed its successor.
#
# Source: the hunt, shrunk.
#
# Shows: its data goes with writes that the successor lacks.
#
# Must hold: its ledger lists these writes.

scenario: deposed primary changes its shard
version: 1
source: the hunt, shrunk
shows: CLUSTER REPLICATE right after a failover
holds: each lost write is in a ledger
seed: 1..10
run: 10s

cluster:
  nodes: n1..n3
  shards: {a: n1, b: n2 n3}
  settings:
    node-timeout: 1s
    appendfsync: no
    replication: async
    voters: all
    heartbeat: 100ms
    replica-validity: 60s
    rank-delay: 2000ms

workload:
  - kv: clients 1 rate 10/s keys uniform 10

timeline:
  - 0s:   partition n1 n3 | n2 for 2.2s
  - 2.3s: admin n2 CLUSTER REPLICATE n1
  - 3s:   admin n2 CLUSTER REPLICATE n3

always:
  - the data model explains every answer and the final data
