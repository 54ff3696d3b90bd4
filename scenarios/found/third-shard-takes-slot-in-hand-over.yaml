# The target of a move key by key loses power while it takes a slot. An operator gives that slot to a
# third shard.
#
# Source: orrery hunt --reassign.
#
# Shows: the target keeps the moved keys from the new owner, and lists none of them.
#
# Must hold: every lost write is in a ledger.

scenario: third shard takes a slot during its hand-over
version: 1
source: orrery hunt --reassign
shows: the target keeps the moved keys from the new owner, and lists none of them
holds: every lost write is in a ledger
seed: 1742909
run: 20s
cluster:
  nodes: n1..n5
  settings:
    node-timeout: 500ms
    appendfsync: always
    replication: async
    process-evidence: no
    replica-validity: 10s
    failover: no
network:
  default: latency lognormal 500us p99 3ms
workload:
  - fading: clients 1 rate 4/s keys uniform 20 preload 20 only slots 3279..3282 until 6.38s
  - log:    clients 3 rate 40/s keys unique only slots 3279..3282 until 6.38s
timeline:
  - 3s:    migrate slots 3279..3282 from n2 to n1
  - 3.11s: power off n1
  - 5s:    admin n4 CLUSTER SETSLOT 3281 NODE n4
settle:
  at: 10s
finally:
  - every lost write is in the ledger
