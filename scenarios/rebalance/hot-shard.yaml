# One shard gets most requests, although all have equally many slots. A job watches the load, and moves slots
# when a shard has more than 1.25 times the mean.
#
# Shows: balance by the number of slots sees nothing to do.
#
# Must hold: the load ends within the bound, and then the slots stay where they are.
scenario: a hot shard
version: 1
shows: equal numbers of slots carry unequal load
holds: slots move until the load is within the bound, and not back and forth
seed: 1..200
run: 14s

cluster:
  nodes: n1..n3
  use:
    rebalance: bounded-load 1.25 over 3s strategy immediate

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:   # few keys, so that three seconds show the load of each slot
  - shop: clients 2  rate 200/s  keys uniform 40  preload 40  mix set 1 get 4
  - sale: clients 2  rate 400/s  keys zipf 30 0.5  only shard n1  preload 30  mix set 1 get 4

always:
  - at most one node serves writes of a slot

finally:
  - load max/mean >= 2 until 3s
  - load max/mean <= 1.25 from 9s
  - slots moved = 0 from 9s
  - slots moved <= 1.2 x minimum
  - availability >= 100%
  - no acknowledged write is lost

naive:
  - set rebalance=none fails: load max/mean <= 1.25 from 9s
