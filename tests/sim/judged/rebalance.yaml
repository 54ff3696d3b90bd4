# A node joins and gets its share, with a pause. Then slots go there and back, a plan is rolled back, and
# another cannot reach its target.
scenario: rebalance
version: 1
run: 50s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 2s}
workload:
  - kv: clients 3  rate 100/s  keys uniform 2000  preload 2000  mix set 1 get 1
timeline:
  - 0s: join n4
  - 1s: rebalance plan by keys
  - 2s: expect slots moved = 0
  - 2s: expect rebalance is done                    # fails
  - 2s: expect slots max/mean <= 1.3                # fails
  - 2s: rebalance strategy gradual keys 4000/s p99 0s  as grow
  - when grow at 30%: rebalance pause for 10s       as rest
  - 3s: expect rebalance is running
  - 3s: expect moves of slots are done              # fails
  - 11s: expect rebalance is paused
  - 11s: rebalance change strategy immediate
  - 20s: expect rebalance is done
  - 20s: expect no key is outside its shard
  - 20s: rebalance slots 3000..3999 to n2 strategy immediate
  - 22s: rebalance slots 3000..3999 to n1 strategy immediate
  - 24s: latency n2 -> n1 300ms                     for 2s
  - 24s: rebalance slots 3000..3999 to n2 strategy immediate
  - 24500ms: expect no key is outside its shard     # fails
  - 24500ms: rebalance abort rollback               as stop
  - 30s: expect rebalance is aborted
  - 30s: expect keys max/mean <= 1.1
  - 31s: kill n3
  - 31s: rebalance slots 3000 to n3 retries 1
  - 45s: expect rebalance is failed
  - 46s: rebalance slots 3000 to n3
eventually:
  - within 3s of end of grow: rebalance is done
finally:
  - rebalance time <= 15s until 30s
  - rebalance time <= 10s                           # fails
  - rebalance time <= 1m                            # undecided
  - write pause <= 100ms
  - p50 of write pause <= 100us                     # fails
  - slots moved <= 1.0 x minimum until 20s
  - slots moved <= 1.4 x minimum                    # fails
  - slots moved = 6096
  - slots moved >= 1 between rest +2s and end of rest  # fails
  - keys moved <= 1.0 x minimum until 20s
  - keys moved <= 1.4 x minimum                     # fails
  - keys moved >= 24% until 20s
  - keys moved <= 20%                               # fails
  - keys moved per second <= 200 until 10s
  - keys moved per second <= 200                    # fails
  - slots moving <= 7%
  - slots moving <= 5%                              # fails
  - failed moves = 0 until 24s
  - failed moves = 0                                # fails
  - slots max/mean <= 1.0
  - availability >= 100% while slots move until 31s
  - availability >= 100%                            # fails
  - max of any <= 1us while slots move              # fails
  - no command is refused
