# A primary dies and comes back, on real processes, in a few seconds: tests/sim/live_scenario.sh.
scenario: live failover
version: 1
seed: 1
run: 9s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings:
    node-timeout: 2s

workload:
  - kv: clients 6  rate 300/s  keys unique  mix set 6 get 3 del 1  timeout 1s  preload 500  until 8s

timeline:
  - 1s:          kill n1  restart after 3s        as crash
  - 5s:          isolate n5                       for 500ms
  - 6s:          pause n3                         for 300ms
  - 6500ms:      failover n1                      as handover

settle:
  at: 7s

always:
  - at most one node serves writes of a slot
  - at most one owner per slot and version
  - no deleted key returns
  - messages in flight <= 50000

eventually:
  - within 2s of crash:     slots of shard a served
  - within 2s of crash:     n4 is primary of shard a
  - within 1500ms of handover:  n1 is primary of shard a
  - within 1500ms of settle:  all views agree

finally:
  - failover time <= 2s
  - replicas converge
  - ownership changes of shard a = 2
  - every lost write is in the ledger
  - acknowledged writes lost <= 20
