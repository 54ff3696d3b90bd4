# An operator plans to give slots to a node. The command hangs for some seconds, and a second operator drains that
# node meanwhile, to switch it off.
#
# Must hold: the cluster refuses the first plan, because it was made for another slot map.
scenario: a stale plan
version: 1
shows: a plan that arrives late moves slots to a node that was drained
holds: the cluster refuses it
seed: 1..200
run: 8s

cluster:
  nodes: n1..n4

network:
  default: latency lognormal 500us p99 3ms
  clients: latency 500us

workload:
  - shop: clients 2  rate 100/s  keys uniform 300  preload 300  mix set 1 get 1

timeline:
  - 1s: rebalance slots 0..999 to n4 strategy immediate delayed 4s  as late
  - 2s: drain n4 strategy immediate

always:
  - at most one node serves writes of a slot

finally:
  - refused commands of late = 1
  - n4 owns no slot
  - rebalance is done
  - no acknowledged write is lost

naive:
  - plant stale-plans-run fails: n4 owns no slot
