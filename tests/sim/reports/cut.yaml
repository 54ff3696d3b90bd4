scenario: a small cut
version: 1
source: made up
shows: two owners
holds: one owner
seed: 3
run: 40s
cluster:
  nodes: a1 a2 b1 b2 w1
  sites:
    left: a1 b1
    right: a2 b2 w1
  shards:
    a: a1 a2
    b: b1 b2
    w: w1
  settings: {node-timeout: 2s}
network:
  default: latency 1ms
workload:
  - kv: clients 4 at right rate 40/s keys unique mix set 3 get 1 timeout 500ms until 35s
timeline:
  - 8s: expect all views agree
  - 10s: cut left <-> right as cut for 8s
  - 20s: kill w1 restart after 1s
settle: {at: 30s}
always:
  - at most one node serves writes of a slot
  - epochs never go down
eventually:
  - within 5s of settle: all views agree
finally:
  - failover time <= 10s
  - availability >= 10%
  - every lost write is in the ledger
  - ownership changes <= 1000
