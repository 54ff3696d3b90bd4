# The cost of `off-peak`: the plan waits for its windows. The nodes boot at 06:00 local time. The plan starts
# just before the window of the night closes, and has to wait for the next one.
#
# Shows: slots move during the peak, because an operator started the plan then.
#
# Must hold: no slot begins to move outside of a window. Those that are moving when it closes are finished.
#
# With `coordination: raft` the result differs: the cluster takes 2.6 s longer to form, so the windows
# close and open that much earlier on the timeline.
scenario: strategy off-peak
version: 1
shows: slots move at the busiest time of the day
holds: slots move only in the windows, at the price of waiting for them
seed: 1..200
run: 135s

cluster:
  nodes: n1..n3
  spares: n4
  settings: {node-timeout: 5s}

network:
  default: latency 200us
  clients: latency normal 300us 50us

workload:
  - shop: clients 2  rate 10/s  keys uniform 2000  preload 2000  mix set 1 get 4

timeline:
  - 0s: join n4
  - 57s: rebalance strategy off-peak window 22:00-06:01 window 06:02-07:00 utc-offset 6h keys 4000/s p99 0s
  - 80s: kill n1 restart after 1s                  # it remembers the windows
  - 110s: expect rebalance is running

always:
  - at most one node serves writes of a slot

finally:
  - rebalance is done
  - slots max/mean <= 1.0
  - slots moved <= 1.0 x minimum
  - availability >= 100% outside faults
  - no acknowledged write is lost
  - slots moved >= 1000 until 60s
  - slots moving = 0% between 62s and 119s
  - rebalance time >= 62s                          # the price

naive:
  - plant pace-ignored fails: rebalance time >= 62s
