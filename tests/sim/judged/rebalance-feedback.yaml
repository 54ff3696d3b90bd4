# The pace follows the p99 that simulated hosts measure: the same plan is quick with a target that requests keep,
# and slow with one that they miss. A drained shard is no outage; the shard of a spare can have one.
scenario: feedback
version: 1
run: 40s
cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 2s}
workload:
  - kv: clients 2  rate 100/s  keys uniform 300  preload 300  mix set 1 get 1
timeline:
  - 0s: join n4
  - 2s: rebalance slots 0..999 to n4 strategy gradual p99 100ms
  - 10s: rebalance slots 1000..1999 to n4 strategy gradual p99 1us
  - 25s: rebalance change strategy immediate
  - 30s: drain n1 strategy immediate
  - 34s: expect all slots served
  - 35s: kill n4
finally:
  - rebalance time <= 4s until 9s
  - rebalance time <= 8s                            # fails
  - n1 owns no slot
  - failover time <= 1s until 34s                   # undecided
  - failover time <= 1s                             # fails
  - all slots served                                # fails
