# Most voters are restored. A message from before that names an entry which no node has any more.
#
# Source: a directed search.
#
# Shows: a restored voter waited for that entry for ever.
#
# Must hold: only fresh answers say what a restored voter must fetch.

scenario: restored voter hears of a lost entry
version: 1
source: a directed search
shows: a restored voter waited for that entry for ever
holds: only fresh answers say what a restored voter must fetch
seed: 705
run: 13671ms
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings: {node-timeout: 500ms, active-replica: no, coordination: raft, appendfsync: always, replica-validity: 2s, voters: primaries}
network:
  default: latency exp 5ms
workload:
  - kv: clients 2 rate 15/s keys uniform 8 only slots 0..3 mix counters 2 hashes 1 until 4171ms
timeline:
  - 1874ms: rebalance slots 0..3 to n3 strategy immediate
  - 1917ms: kill n2 n3 n5 taking a backup restart after 0s
  - 2742ms: rebalance slots 0..3 to n1 strategy immediate
  - 3179ms: kill n1 n4 n6 restart after 2949ms
  - 3890ms: rebalance slots 0..3 to n3 strategy immediate
  - 4671ms: kill n2 n3 n5 restoring the backup restart after 0ms
  - 4777ms: power off n2 restart after 707ms
  - 5781ms: failover n5
always:
  - the data model explains every answer and the final data
  - at most one node serves writes of a slot
finally:
  - all slots served
  - replicas converge
