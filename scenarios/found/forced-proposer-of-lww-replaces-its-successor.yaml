# A primary proposes lww and loses power. Its successor serves async writes.
#
# Source: a random search.
#
# Shows: The old primary returns, hears nothing of the successor's writes, and is forced to take over.
#
# Must hold: A ledger lists the lost writes of both.

scenario: forced proposer of lww replaces its successor
version: 1
source: a random search
shows: a forced failover follows a proposal of lww
holds: every lost write is listed
seed: 2384
run: 19314ms

cluster:
  nodes: n1 n2 n4 n5 n6 n7
  shards: {a: n1 n2, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, coordination: raft}

network:
  default: latency 2ms

workload:
  - fading: clients 1 rate 25/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 timeout 300ms until 7314ms

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n4
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1476ms: cut n1 -> n2 for 3971ms
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1515ms: power off n1 restart after 1008ms
  - 2812ms: failover n1 force

settle:
  at: 7114ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
