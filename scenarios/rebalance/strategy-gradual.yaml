# The cost of `gradual`: the plan takes seconds instead of a moment, and clients hardly notice it.
#
# Shows: nodes that copy at full speed let their clients wait.
#
# Must hold: with the default limits, the p99 of requests stays within 1.2 times that of the time before.
scenario: strategy gradual
version: 1
shows: clients wait behind the keys that a node copies
holds: the p99 of clients rises by a fifth at most, at the price of a longer move
seed: 1..200
run: 20s

cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 5s}

network:
  default: latency 200us
  clients: latency normal 300us 50us

workload:
  - shop: clients 2  rate 1000/s  keys uniform 10000  preload 10000  mix set 1 get 4

timeline:
  - 0s: join n4
  - 3s: rebalance strategy gradual  as grow
  - when grow ends: rate shop 10/s

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots max/mean <= 1.0
  - slots moved <= 1.0 x minimum
  - availability >= 100%
  - no acknowledged write is lost
  - p99 of any <= 1.2x baseline while slots move
  - rebalance time >= 2s                           # the price

naive:
  - plant pace-ignored fails: p99 of any <= 1.2x baseline while slots move
