# A wiped replica copies a former primary that has not heard of its successor, and is elected.
#
# Source: random scenarios.
#
# Shows: the failover takes the last writes of the successor, as if the former primary had been elected.
#
# Must hold: these writes are in the ledger of the successor, and no older write is lost.

scenario: wiped replica copies a replaced primary
version: 1
source: random scenarios
shows: the failover takes the last writes of the successor, as if the former primary had been elected
holds: these writes are in the ledger of the successor, and no older write is lost
seed: 1138
run: 24s
cluster:
  nodes: n1 n2 n3 n5 n6 n7
  shards: {a: n1 n2 n7, b: n3, c: n5, d: n6}
  settings: {coordination: epoch-vote, node-timeout: 2000ms, appendfsync: always, voters: primaries}
network:
  default: latency lognormal 3ms p99 30ms
workload:
  - hot: clients 2 rate 20/s keys uniform 30 only slots 0..4000 mix set 3 get 2 del 1 until 9s
timeline:
  - 1000ms: kill n7 taking a backup restart after 0s
  - 2000ms: kill primary of shard a restart after 800ms
  - 4000ms: kill primary of shard a restart after 800ms
  - 4350ms: kill primary of shard a restart after 400ms
  - 4723ms: kill n1 restart after 3000ms
  - 4723ms: kill n2 restart after 0ms
  - 4723ms: kill n3 restart after 0ms
  - 4723ms: kill n5 restart after 0ms
  - 4723ms: kill n6 restart after 0ms
  - 4723ms: kill n7 losing disk restart after 0ms
  - 4755ms: pause n5 for 900ms
  - 4870ms: pause n6 for 900ms
  - 5022ms: power off n2 restart after 0ms
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
  - every lost write is in the ledger
