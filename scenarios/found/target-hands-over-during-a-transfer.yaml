# The target of a transfer of keys hands over to its replica.
#
# Source: a directed trial.
#
# Shows: the keys are frozen until MIGRATE times out.
#
# Must hold: the source begins anew with the successor.

scenario: target hands over during a transfer
version: 1
source: a directed trial
shows: the keys are frozen until MIGRATE times out
holds: the source begins anew with the successor
seed: 64
run: 9s
cluster: {nodes: n1..n5, shards: {a: n1, b: n2 n4 n5, c: n3}, settings: {node-timeout: 1s, coordination: raft}}
network: {default: latency lognormal 1ms p99 4ms}
workload:
  - kv: clients 3 rate 40/s keys uniform 40 preload 40 only slots 0..3 mix set 1 get 1 timeout 1s
timeline:
  - 3s: migrate slots 0..3 from n1 to n2
  - when move reaches migrating +0ms..80ms: failover n4 once
  - 7s: expect moves of slots are done
