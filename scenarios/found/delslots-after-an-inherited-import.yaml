# A new primary inherits an import that had already ended, and an operator gives up one of its slots
# with DELSLOTS.
#
# Source: orrery hunt.
#
# Shows: the slot has no owner, but its version is newer than the move. So the end of the import
# does not delete its keys.
#
# Must hold: every lost write is in the ledger.

scenario: delslots after an inherited import
version: 1
source: orrery hunt
shows: DELSLOTS meets an import that a successor inherited
holds: the keys of the slot stay
seed: 1533558
run: 50s

cluster:
  nodes: n1 n2 n4 n5 n6
  shards: {a: n1 n2, b: n4, c: n5 n6}
  settings:
    node-timeout: 1s
    appendfsync: always
    replication: async
    coordination: raft
    backlog-size: 2KiB

network:
  default: latency lognormal 1ms p99 8ms

workload:
  - kv:     clients 2 attached to n1 n2 n4 n5 n6 rate 60/s keys zipf 100 0.99 mix hset 5 hget 3 hdel 1 hgetall 1 timeout 300ms stale map until 20s
  - big:    clients 1 rate 20/s keys uniform 5 only slots 10925..10988 value 100kB until 20s
  - fading: clients 1 rate 10/s keys uniform 200 preload 200 only slots 10925..10988 mix del 1 get 1 until 20s

timeline:
  - 1.27s:  admin n1 n2 n4 n5 n6 CONFIG SET active-replica yes
  - 1.53s:  drain n6 strategy off-peak window 00:00-06:00 retries 2
  - 2.2s:   power off n5 restart after 2.8s
  - 4.7s:   power off n1 restart after 2.9s
  - 7s:     isolate n1 n4 with its clients for 2.78s
  - 8s:     rebalance slots 10925..10928 to n5 strategy gradual
  - 9.2s:   power off n6 restart after 1.83s
  - 11.53s: stop n6 restart after 1.47s
  - 11.6s:  cut inbound of n5
  - 12s:    admin n5 CLUSTER DELSLOTS 10927
  - 16.07s: admin n5 CLUSTER ADDSLOTS 10927

settle:
  at: 15s

finally:
  - every lost write is in the ledger unless incomplete
