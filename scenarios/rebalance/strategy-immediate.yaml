# The cost of `immediate`: a fourth node has its share within a moment, and clients wait while the nodes copy.
#
# Shows: with one slot at a time, as redis-cli moves them, the round trips take all the time.
#
# Must hold: the plan ends within a second. Requests are slower meanwhile, but none fails.
scenario: strategy immediate
version: 1
shows: slots move one after the other, and the new node stays idle
holds: the plan ends within a second, at the price of slower requests
seed: 1..200
run: 4s

cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 5s}

network:
  default: latency 200us
  clients: latency normal 300us 50us

workload:
  - shop: clients 4  rate 3000/s  keys uniform 10000  preload 10000  mix set 1 get 4  from 1s  until 3s

timeline:
  - 0s: join n4
  - 2s: rebalance strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots max/mean <= 1.0
  - slots moved <= 1.0 x minimum
  - availability >= 100%
  - no acknowledged write is lost
  - rebalance time <= 1s
  - p99 of any >= 2x baseline while slots move     # the price
  - write pause <= 25ms

naive:
  - set 2s=rebalance strategy immediate concurrent 1 fails: rebalance time <= 1s
