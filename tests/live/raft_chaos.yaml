# Real nodes with `coordination: raft` are killed, stopped and cut off at random, while clients write and read.
# `./dev soak` runs it with a new seed in each round:
#
#     orrery run --live --seed N tests/live/raft_chaos.yaml
scenario: raft, chaos on real processes
version: 1
seed: 1..100
run: 70s

cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {coordination: raft, node-timeout: 2s}

workload:
  - kv: clients 6  rate 120/s  keys uniform 300  mix set 50 get 40 del 10  timeout 1s  until 67s

timeline:
  - 3s: isolate n1  for 4s
  - 44s: kill all  restart after 500ms

chaos:
  during: 8s..42s
  every: exp 2s
  pick:
    - 4 x kill random 1                 restart after exp 2s
    - 1 x kill random 3                 restart after exp 1s
    - 3 x partition random halves       for exp 3s
    - 1 x partition majorities-ring     for 3s
    - 2 x isolate random 1              for exp 3s
    - 1 x cut inbound of random 1       for exp 3s
    - 1 x pause random 1                for 100ms..4s

settle:
  at: 48s

always:
  - at most one node serves writes of a slot
  - at most one leader per term
  - committed entries never change
  - epochs never go down

eventually:
  - within 12s of settle: all slots served
  - within 12s of settle: all views agree
  - within 15s of settle: all requests succeed for 3s

finally:
  - replicas converge
  - every lost write is in the ledger
  - leader changes >= 1
