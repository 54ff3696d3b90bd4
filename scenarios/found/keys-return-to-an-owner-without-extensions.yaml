# A node with `bus-extensions: no` adds a slot whose keys are at the target of an unfinished move.
#
# Source: orrery hunt.
#
# Shows: the target kept the keys for ever, although none had a field that expires.
#
# Must hold: the keys come to the new owner.
#
# With `coordination: raft` the result differs: a node with `bus-extensions: no` does not start.

scenario: keys return to an owner without extensions
version: 1
source: orrery hunt
shows: a rollback works without extensions
holds: no write is lost unlisted
seed: 2713333
run: 90s
cluster:
  nodes: n1..n6
  shards: {a: n1 n2, b: n3 n4, c: n5 n6}
  settings:
    node-timeout: 500ms
    appendfsync: everysec
    replication: async
    voters: all
    heartbeat: 50ms
    slow-return: 3s
    replica-validity: 1s
    failover: no
    replica-ack: 100ms
    n1: {bus-extensions: no}
network:
  default: latency lognormal 2ms p99 30ms loss 2% duplicate 1% reorder 2%
disk:
  default: sync exp 10ms
workload:
  - old: clients 1 rate 1/s keys uniform 8 preload 8 only slots 5463..5466 until 9.3s
  - kv:  clients 2 retries 0 rate 15/s keys uniform 4 only slots 5463..5463 timeout 200ms mix strings 1 renames 1 transactions 1 until 9.3s
timeline:
  - 1s:   migrate slots 5463..5466 from n3 to n5 for 1s
  - 1.3s: isolate n6 n6 for 3.7s
  - 1.5s: isolate n3 for 1.9s
  - 4.8s: stop n5 gracefully restart after 700ms
  - 5s:   kill n5
  - 5s:   hold n6 <-> shard c for 2.4s
  - 5s:   migrate slots 5463..5466 from n3 to n5
  - 6s:   admin n5 CLUSTER DELSLOTS 5463
  - 10s:  admin n1 CLUSTER ADDSLOTS 5463
settle:
  at: 10s
finally:
  - every lost write is in the ledger
