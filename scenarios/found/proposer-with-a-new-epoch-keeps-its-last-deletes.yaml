# A successor begins lww without the last async writes of the old primary, and fails. The old primary returns
# and takes a new epoch.
#
# Source: a random search.
#
# Shows: The old primary has no write in that epoch when it hears of the change.
#
# Must hold: Its last deletes merge like its other writes.

scenario: proposer with a new epoch keeps its last deletes
version: 1
source: a random search
shows: the proposer of lww follows the change in a later epoch
holds: no deleted key returns
seed: 6066
run: 19437ms

cluster:
  nodes: n1 n2 n4 n5 n6 n7
  shards: {a: n1 n2, b: n4 n5 n6 n7}
  settings: {node-timeout: 500ms, appendfsync: always, voters: all, max-voters: 7, active-replica: no, coordination: epoch-vote}

network:
  default: latency 20ms

workload:
  - fading: clients 1 rate 25/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 timeout 300ms until 7437ms

timeline:
  - 1000ms: admin shard a CONFIG SET active-replica yes
  - 1105ms: cut n1 -> n2 for 505ms
  - 1223ms: pause n1 for 2206ms
  - 2937ms: pause n2 for 3507ms
  - when n2 traces promoted +119ms: power off n1 restart after 2366ms once
  - when n2 traces promoted +2ms: isolate n2 for 1354ms once

settle:
  at: 7237ms

always:
  - the data model explains every answer and the final data
  - no deleted key returns

eventually:
  - within 10s of settle: all slots served

finally:
  - replicas converge
  - every lost write is in the ledger
  - no increment is applied twice
