# A wiped source begins to serve before it has heard any other shard. A client's write is already waiting.
#
# Source: random scenarios.
#
# Shows: that write made the node skip its search for moved keys.
#
# Must hold: the moved keys come back.

scenario: write comes before the search of a wiped owner
version: 1
source: random scenarios
shows: that write made the node skip its search for moved keys
holds: the moved keys come back
seed: 1
run: 30s
cluster:
  nodes: n1..n3 n5 n6
  shards: {a: n1, b: n2 n5, c: n3 n6}
  settings:
    node-timeout: 1s
    appendfsync: everysec
    replication: async
    coordination: lowest-id
    voters: all
    process-grace: 1s
    slow-window: 2s
    slow-return: 1s
network:
  default: latency lognormal 1ms p99 8ms
workload:
  - kv: clients 1 rate 10/s keys unique only slots 10923..10926 timeout 200ms until 8s
timeline:
  - 1s:                      migrate slots 10923..10923 from n3 to n2 for 20ms
  - 5s:                      isolate shard c for 2.38s
  - 5s:                      kill shard c losing disk restart after 0s
  - 15s:                     expect no moved key is hidden
  - 17011ms..22011ms/2500ms: migrate slots 10923..10923 from n3 to n2
settle:
  at: 8s
