# A successor begins lww and fails. A second successor lacks the last async writes of the old primary.
#
# Source: a random search.
#
# Shows: The second successor has had a lease, and then hears of the change.
#
# Must hold: It drops its data and fetches them, so that no deleted key returns.

scenario: second successor lacks the last async writes
version: 1
source: a random search
shows: a successor with older data follows a change to lww
holds: it fetches the data
seed: 1114
run: 20491ms

cluster:
  nodes: n1 n2 n3 n4 n5 n6 n7
  shards: {a: n1 n2 n3, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, coordination: epoch-vote}

network:
  default: latency 20ms

workload:
  - fading: clients 1 rate 25/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 timeout 300ms until 8491ms

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n4
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1551ms: cut n1 -> n3 for 1736ms
  - 1769ms: isolate n1 with its clients for 2798ms
  - 2397ms: isolate n2 with its clients for 3677ms
  - 2400ms: kill primary of shard a restart after 3974ms

settle:
  at: 8291ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
