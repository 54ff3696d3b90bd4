# The three strategies side by side: `orrery compare strategies`. A fourth node joins during a peak of the load,
# which ends after 20 s. The window of off-peak opens after a minute.
scenario: three strategies of rebalancing
version: 1
shows: a plan is quick, or gentle, or out of the way
holds: each strategy moves the same slots, and loses nothing
seed: 1..200
run: 90s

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
  - 3s: rebalance
  - 20s: rate shop 20/s

variants:
  immediate: 3s=rebalance strategy immediate
  gradual: 3s=rebalance strategy gradual
  off-peak: 3s=rebalance strategy off-peak window 00:01-06:00

measure:
  - rebalance time
  - keys moved per second
  - p99 of any while slots move
  - p99 of any relative to baseline while slots move
  - max of any
  - write pause
  - keys moved relative to minimum
  - slots moved until 20s

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots max/mean <= 1.0
  - slots moved <= 1.0 x minimum
  - availability >= 100%
  - no acknowledged write is lost
