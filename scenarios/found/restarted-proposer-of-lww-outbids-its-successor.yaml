# A primary proposes lww and loses power. Its successor completes the change and is cut off.
#
# Source: a random search.
#
# Shows: The old primary returns and takes a new epoch. It has heard that the successor has failed, but does not
# suspect it yet.
#
# Must hold: It completes the change, and takes no async write.

scenario: restarted proposer of lww outbids its successor
version: 1
source: a random search
shows: the proposer of lww outbids a successor that runs lww
holds: it takes no async write
seed: 1386
run: 18653ms

cluster:
  nodes: n1 n2 n4 n5 n6 n7
  shards: {a: n1 n2, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, coordination: epoch-vote}

network:
  default: latency 10ms

workload:
  - fading: clients 1 rate 25/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 timeout 300ms until 6653ms

timeline:
  - 300ms: admin n1 CLUSTER SETSLOT 9000 IMPORTING n4
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1500ms: admin n1 CLUSTER SETSLOT 9000 STABLE
  - 1606ms: power off n1 restart after 725ms
  - 2153ms: isolate primary of shard a with its clients for 3901ms

settle:
  at: 6453ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
